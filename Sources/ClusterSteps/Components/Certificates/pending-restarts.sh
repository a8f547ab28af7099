# Defines `restart_pending`, which restarts the components that a recovery noted, and those that are down: the kubelet would wait up to
# five minutes.
# Reads: kubernetes
# Sets: pending_restarts
. Access/Kubernetes/static-pod.sh
. Access/Kubernetes/stuck-kubelet.sh
pending_restarts=/var/lib/rollbook-host/certificates/restart

# OLD_PROCESSES COMPONENTS
are_restarted() {
    local name
    for name in $2; do is_restarted "$name" "$1" || return 1; done
}
# COMPONENTS. The recovery may have restarted the kubelet while there was no API. That kubelet would replace these pods only when the API
# is back, and so cause a second outage.
needs_new_kubelet() {
    case $1 in
    *etcd* | *kube-apiserver*) return 0 ;;
    *) return 1 ;;
    esac
}

restart_pending() {
    local wanted old_processes name running
    wanted=
    old_processes=
    for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
        [ -f "$kubernetes/manifests/$name.yaml" ] || continue
        running=$(processes "$name") || exit
        [ -z "$running" ] || grep -qsx "$name" "$pending_restarts" || continue
        wanted="$wanted $name"
        old_processes="$old_processes $running"
        relabel "$kubernetes/manifests/$name.yaml"
    done
    if needs_new_kubelet "$wanted" || ! within 20 are_restarted "$old_processes" "$wanted"; then
        # shellcheck disable=SC2086 # a list of components
        stop_by_signal still_running "$old_processes" $wanted
    fi
    for name in $wanted; do
        within 180 is_restarted "$name" "$old_processes" || fail "$name does not start: see journalctl -u kubelet"
    done
    rm -f "$pending_restarts"
}
