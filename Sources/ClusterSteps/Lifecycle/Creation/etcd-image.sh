# Read-only: prints the etcd image that kubeadm uses with the ClusterConfiguration $1.
. Access/Kubernetes/kubeadm.sh
printf '%s\n' "$1" | run_kubeadm 60 config images list --config /dev/stdin | grep /etcd:
