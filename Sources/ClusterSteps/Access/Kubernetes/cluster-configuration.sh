# Read-only: the fact `kubernetes.configuration`, parsed by ClusterConfiguration.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"

run_kubectl -n kube-system get configmap kubeadm-config -o go-template='{{.data.ClusterConfiguration}}' || exit
echo; echo end
