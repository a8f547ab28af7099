# Restarts the components that a recovery noted, and those that are down: the kubelet would wait up to five minutes.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Kubernetes/static-pod.sh
kubernetes=$2
pending=/var/lib/rollbook-host/certificates/restart

are_restarted() {
    for name in $wanted; do is_restarted "$name" "$old_processes" || return 1; done
}
# SIGNAL: sends it to the processes from before, as far as they still are these components. Succeeds once none is left.
end_old() {
    left=
    for name in $wanted; do
        for running in $(processes "$name"); do
            if have_one_in_common "$running" "$old_processes"; then left="$left $running"; fi
        done
    done
    [ -n "$left" ] || return 0
    kill -s "$1" $left 2>/dev/null
    return 1
}
kubelet_process() { systemctl show --property=MainPID --value kubelet; }
# A kubelet that has not reached an API server since it started stops no pod, and so starts no successor: the API would
# wait for etcd, and etcd for the API. A new kubelet knows only the new manifests, and leaves the old processes to us.
# Those may still serve from memory, so they are only ended when a kubelet is there to start others.
restart_with_new_kubelet() {
    systemctl restart kubelet || fail 'the kubelet cannot be restarted'
    kubelet=$(kubelet_process)
    sleep 5
    [ "${kubelet:-0}" != 0 ] && [ "$(kubelet_process)" = "$kubelet" ] ||
        fail 'the kubelet does not stay up, so nothing was stopped: see journalctl -u kubelet'
    end_old TERM || within 10 end_old 0 || end_old KILL
}

wanted=
old_processes=
for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    [ -f "$kubernetes/manifests/$name.yaml" ] || continue
    running=$(processes "$name")
    [ -z "$running" ] || grep -qsx "$name" "$pending" || continue
    wanted="$wanted $name"
    old_processes="$old_processes $running"
    relabel "$kubernetes/manifests/$name.yaml"
done
within 20 are_restarted || restart_with_new_kubelet
for name in $wanted; do
    within 180 is_restarted "$name" "$old_processes" || fail "$name does not start: see journalctl -u kubelet"
done
rm -f "$pending"
