# Read-only: the fact `kubeadm.objection`, parsed by KubeadmObjection. $1 a configuration of the kubelet or of kube-proxy.
. Access/Kubernetes/kubeadm.sh
. Basics/shell-basics.sh
version=$(kubeadm version -o short 2>/dev/null) || fail 'kubeadm is not installed'
format=$(kubeadm_format) || fail 'kubeadm does not print the format of its configuration'
# kubeadm reads it only beside its own documents, and would look up whatever they leave out.
said=$(run_kubeadm 9 config validate --config /dev/stdin 2>&1 >/dev/null <<TEXT
apiVersion: $format
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: 192.0.2.1 }
nodeRegistration: { name: node, criSocket: "unix:///run/none.sock" }
---
apiVersion: $format
kind: ClusterConfiguration
kubernetesVersion: $version
---
$1
TEXT
)
case $? in
0) objection= ;;
1) objection=${said#*: } ;;
*) fail "$said" ;;
esac
printf '[objection]\n%s\n[end]\n' "${objection#*\}: }"
