# Read-only: the fact `kubelet.server`, parsed by KubeletServer. $1 kubeadm's folder.
. Access/Kubernetes/yaml-values.sh
echo '[server]'
server_of "$1/kubelet.conf"
echo '[end]'
