# Read-only: the fact `etcd.kubernetes-version`, parsed by StoredKubernetesVersion. $1 the PKI folder, $2 the folder of Kubernetes' keys.
. Components/Etcd/etcd-access.sh

echo '[version]'
E get --consistency=s --print-value-only "${1%/}/configmaps/kube-system/kubeadm-config" | grep -a '^kubernetesVersion: ' | head -n 1
echo '[end]'
