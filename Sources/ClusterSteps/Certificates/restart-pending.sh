# Restarts the components that a recovery noted, and those that are down: the kubelet would wait up to five minutes to try them again.
. Kubernetes/static-pod.sh
kubernetes=$2; pending=/var/lib/rollbook-host/certificates/restart; wanted=; old=
for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
  [ -f "$kubernetes/manifests/$name.yaml" ] || continue
  running=$(processes "$name")
  [ -z "$running" ] || grep -qsx "$name" "$pending" || continue
  wanted="$wanted $name"; old="$old $running"
  relabel "$kubernetes/manifests/$name.yaml"
done
for name in $wanted; do within 180 is_restarted "$name" "$old" || fail "$name does not start: see journalctl -u kubelet"; done
rm -f "$pending"
