# Has kubeadm write the static pod of an etcd member, which the kubelet then starts. $1 kubeadm's configuration.
. Access/Kubernetes/kubeadm.sh
printf '%s\n' "$1" | run_kubeadm 60 init phase etcd local --config /dev/stdin >/dev/null || exit 1
sync /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/manifests
