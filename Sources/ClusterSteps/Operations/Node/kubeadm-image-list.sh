# Read-only: the fact `kubeadm.images`, parsed by KubeadmImageList. $1 a kubeadm, which may be missing; $2 a ClusterConfiguration.
. Access/Kubernetes/kubeadm.sh

kubeadm=$1
echo '[images]'
! command -v "$kubeadm" >/dev/null || printf '%s\n' "$2" | run_kubeadm 20 config images list --config /dev/stdin || exit 1
echo '[end]'
