# Read-only: prints the etcd image that kubeadm uses with the ClusterConfiguration $1.
printf '%s\n' "$1" | kubeadm config images list --config /dev/stdin | grep /etcd:
