# Read-only: the fact `controlplane.elections`, parsed by LeaderElections. $1 kubeadm's folder.
. Access/Kubernetes/manifest-flags.sh
. Access/Kubernetes/yaml-values.sh

echo '[leases]'
for program in kube-controller-manager kube-scheduler; do
    [ -f "$1/manifests/$program.yaml" ] || continue
    pick_flag "$1/manifests/$program.yaml" leader-elect-lease-duration
    echo "$picked"
    pick_flag "$1/manifests/$program.yaml" config
    [ ! -f "$picked" ] || grep '^ *leaseDuration:' "$picked"
done
echo '[address]'
pick_flag "$1/manifests/kube-apiserver.yaml" advertise-address
echo "$picked"
echo '[servers]'
servers_of "$1/controller-manager.conf"
servers_of "$1/scheduler.conf"
echo '[end]'
