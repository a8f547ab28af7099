# Read-only: the discovery `found_flags`, for manifest-flags.sh. $1 is kubeadm's folder.
. Access/Kubernetes/flag-search.sh

folder=$1/manifests
set --
for pod in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    [ ! -f "$folder/$pod.yaml" ] || set -- "$@" "$folder/$pod.yaml"
done
[ $# = 0 ] || list_flags "$@"
