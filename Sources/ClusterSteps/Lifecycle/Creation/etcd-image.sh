# Read-only: prints the image of etcd that kubeadm takes with the ClusterConfiguration $1.
printf '%s\n' "$1" | kubeadm config images list --config /dev/stdin | grep /etcd:
