# Defines `drain_for_kubeadm`, which drains the API server before `kubeadm upgrade` restarts it or its only etcd, and prints what it did.
#
# kubeadm announces a component in its log, renews the component's certificates, and then moves the new manifest into place. It is paused
# in between. If that moment is missed, the restart goes ahead without a drain. No manifest is changed here.
# Reads: kubeadm_process kubeadm_tmp kubernetes log node_state
# Sets: old_api_server old_etcd old_pods
. Access/Kubernetes/api-server-drain.sh
. Access/Kubernetes/api-server-of-etcd.sh
. Access/Kubernetes/stuck-kubelet.sh

note() { echo "$(date -u +%FT%TZ) $1"; }
has_kubeadm_ended() { [ ! -d "/proc/$kubeadm_process" ]; }
# With its children, because `kubeadm` may be a wrapper.
kubeadm_processes() {
    echo "$kubeadm_process"
    grep -ls "^PPid:[[:space:]]*$kubeadm_process\$" /proc/[0-9]*/status | sed 's|/status$||; s|.*/||'
}
# COMPONENT
announcement() { echo "Preparing for \"$1\" upgrade"; }
# COMPONENT: the log begins with what earlier attempts of the run have announced.
has_reached() { has_kubeadm_ended || tail -c "+$((earlier_bytes + 1))" "$log" | grep -qF "$(announcement "$1")"; }
is_unmoved() {
    set -- "$kubernetes/manifests/$1.yaml" "$kubeadm_tmp"/kubeadm-upgraded-manifests*/"$1.yaml"
    [ -f "$1" ] && [ -f "$2" ]
}

# COMPONENT: fails if the API server still serves. Sets `old_etcd`, `old_api_server` and its `old_pods`.
# shellcheck disable=SC2086 # a list of processes
drain_before() {
    local paused timer result
    paused=$(kubeadm_processes)
    env kill -STOP $paused
    # kubeadm goes on even if this script dies.
    timer=$(setsid sh -c 'sleep 180; kill -CONT "$@"' sh $paused </dev/null >/dev/null 2>&1 & echo "$!")
    result='no drain: kubeadm had moved the manifest'
    if is_unmoved "$1"; then
        # A kubelet that `after_etcd` restarts needs the API server.
        wait
        old_etcd=$(processes etcd)
        old_api_server=$(processes kube-apiserver)
        old_pods=$(pod_uids kube-apiserver)
        drain_api_server
        if [ -z "$(listening_api_servers)" ]; then result=drained; else result='no drain: it does not fit this API server'; fi
    elif [ -n "$(listening_api_servers)" ]; then
        warn_of_failed_requests 'the API server was not drained, because kubeadm was paused too late'
    fi
    env kill -CONT $paused
    # The timer would end the next pause too. If it has expired, its id may be that of another process.
    if grep -qs 'sleep 180; kill -CONT' "/proc/$timer/cmdline"; then kill "$timer"; fi
    note "before $1: $result"
    [ "$result" = drained ]
}
has_old_api_server_ended() { ! have_one_in_common "$(processes kube-apiserver)" "$old_api_server"; }
# A drained API server exits at this second signal.
end_old_api_server() { signal_processes TERM still_running "$old_api_server" kube-apiserver || :; }

# A restart can make ready pods unready for a moment, so it needs a drained node.
may_restart_kubelet() { [ "$node_state" = drained ] && is_used_by_kubelet; }
# NEXT_COMPONENT: kubeadm waits until the kubelet has reported a new pod. A kubelet that has lost its API server takes over a minute for
# that, and a restarted one takes seconds.
reconnect_kubelet() {
    may_restart_kubelet || return 0
    for _ in $(seq 45); do
        ! has_reached "$1" || return 0
        if run_kubectl get --raw /readyz >/dev/null 2>&1 && ! has_reached "$1"; then
            note 'the API server is back: restarting the kubelet'
            restart_kubelet
            return
        fi
        sleep 1
    done
}
is_etcd_replaced() { has_reached kube-apiserver || has_new_etcd "$old_etcd"; }
after_etcd() {
    within 45 is_etcd_replaced
    ! has_reached kube-apiserver || return 0
    end_old_api_server
    reconnect_kubelet kube-apiserver
}
# The end of the old one is no proof, because a drained API server may exit by itself.
is_api_server_replaced() {
    within 30 has_old_api_server_ended || return 1
    within 30 has_started_pod kube-apiserver "$old_api_server" "$old_pods"
}
after_api_server() {
    if ! is_api_server_replaced && may_restart_kubelet && ! has_kubeadm_ended; then
        # The kubelet that `after_etcd` started has not reached the API server in time; see stuck-kubelet.sh.
        note 'the old API server is not replaced: restarting the kubelet'
        restart_kubelet
    fi
    reconnect_kubelet kube-controller-manager
}

follow_announcements() {
    local of_etcd of_api_server depends_on_etcd line
    of_etcd=$(announcement etcd)
    of_api_server=$(announcement kube-apiserver)
    depends_on_etcd=no
    if has_only_this_etcd "$(etcd_client_url)"; then depends_on_etcd=yes; fi
    while IFS= read -r line; do
        case $line in
        *"$of_etcd") if [ "$depends_on_etcd" = yes ] && drain_before etcd; then after_etcd & fi ;;
        *"$of_api_server") if drain_before kube-apiserver; then after_api_server & fi ;;
        esac
    done
    wait
}
# It returns when kubeadm has ended, which has its own timeouts.
drain_for_kubeadm() (
    earlier_bytes=$(wc -c <"$log")
    set_up_kubectl "$kubernetes" 127.0.0.1 6443 2
    tail -n 0 -f -s 0.05 --pid "$kubeadm_process" "$log" | follow_announcements
)
