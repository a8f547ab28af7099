# Restarts the components that a recovery noted, and those that are down: the kubelet would wait up to five minutes.
. Access/Kubernetes/static-pod.sh
. Access/Kubernetes/stuck-kubelet.sh
kubernetes=$2
pending=/var/lib/rollbook-host/certificates/restart

are_restarted() {
    for name in $wanted; do is_restarted "$name" "$old_processes" || return 1; done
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
# shellcheck disable=SC2086 # a list of components
within 20 are_restarted || stop_by_signal still_running "$old_processes" $wanted
for name in $wanted; do
    within 180 is_restarted "$name" "$old_processes" || fail "$name does not start: see journalctl -u kubelet"
done
rm -f "$pending"
