# Has kubeadm write the static pod of an etcd member, which the kubelet then starts. $1 kubeadm's configuration.
. Basics/shell-basics.sh
said=$(printf '%s\n' "$1" | timeout 60 kubeadm init phase etcd local --config /dev/stdin 2>&1) ||
    fail "kubeadm init phase etcd local: $(printf '%s\n' "$said" | grep -v '^To see the stack trace' | tail -n 1)"
sync /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/manifests
