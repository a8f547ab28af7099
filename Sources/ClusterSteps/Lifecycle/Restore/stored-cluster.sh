# Read-only: the fact `etcd.stored-cluster`, parsed by StoredCluster. $1 the PKI folder, $2 the folder of Kubernetes' keys.
. Components/Etcd/etcd-client.sh
set_up_etcdctl "$1"
shift

namespace=${1%/}/namespaces/kube-system
keys=$(run_etcdctl get --keys-only "$namespace") || exit 1
echo '[namespace]'
echo "$keys"
echo '[uids]'
run_etcdctl get --print-value-only "$namespace" | grep -aEo '[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}'
echo '[version]'
run_etcdctl get --print-value-only "${1%/}/configmaps/kube-system/kubeadm-config" | grep -a '^kubernetesVersion: ' | head -n 1
echo '[end]'
