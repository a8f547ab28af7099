# Read-only: the fact `kubernetes.configuration`, parsed by ClusterConfiguration.
. Access/Kubernetes/kubectl.sh

K -n kube-system get configmap kubeadm-config -o go-template='{{.data.ClusterConfiguration}}' || exit
echo; echo end
