# Defines `await_earlier_members PEER_URL…`, which waits until these members serve their peers, for 20 s in all.
#
# With its initial corruption check, which kubeadm turns on, a member asks the others for their hash before it serves. One that
# started at the same moment has its port open but does not answer yet, because it is asking too: each waits 7 s for each other. Three
# took 14.5 s together, and 0.5 s one after another (etcd `embed.StartEtcd`, `InitialCheck`).
# Reads: date etcd_arguments etcd_environment
. Components/Etcd/installed-etcd.sh

await_earlier_members() {
    local end peer
    end=$(($(date +%s) + 20))
    printf '%s\n' "$etcd_arguments" "$etcd_environment" | grep -Eqi 'initial[-_]?corrupt' || return 0
    for peer; do
        while [ "$(date +%s)" -lt "$end" ]; do
            curl -q -sk --noproxy '*' --max-time 1 -o /dev/null "$peer/version"
            case $? in 7 | 28) sleep 0.1 ;; *) break ;; esac
        done
    done
}
