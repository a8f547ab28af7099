# Restarts the components that a recovery noted, and those that are down: the kubelet would wait up to five minutes.
. Access/Kubernetes/static-pod.sh
. Access/Kubernetes/stuck-kubelet.sh
kubernetes=$2
pending=/var/lib/rollbook-host/certificates/restart

are_restarted() {
    for name in $wanted; do is_restarted "$name" "$old_processes" || return 1; done
}
# The recovery may have restarted the kubelet while there was no API. That kubelet would replace these pods only when the API is back,
# and so cause a second outage.
needs_new_kubelet() {
    case $wanted in
    *etcd* | *kube-apiserver*) return 0 ;;
    *) return 1 ;;
    esac
}

wanted=
old_processes=
for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    [ -f "$kubernetes/manifests/$name.yaml" ] || continue
    running=$(processes "$name") || exit
    [ -z "$running" ] || grep -qsx "$name" "$pending" || continue
    wanted="$wanted $name"
    old_processes="$old_processes $running"
    relabel "$kubernetes/manifests/$name.yaml"
done
if needs_new_kubelet || ! within 20 are_restarted; then
    # shellcheck disable=SC2086 # a list of components
    stop_by_signal still_running "$old_processes" $wanted
fi
for name in $wanted; do
    within 180 is_restarted "$name" "$old_processes" || fail "$name does not start: see journalctl -u kubelet"
done
rm -f "$pending"
