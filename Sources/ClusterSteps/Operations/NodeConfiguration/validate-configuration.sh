# Read-only: the fact `kubeadm.objection`, parsed by KubeadmObjection. $1 a configuration of the kubelet or of kube-proxy.
. Access/Kubernetes/kubeadm.sh
. Basics/shell-basics.sh
version=$(kubeadm version -o short 2>/dev/null) || fail 'kubeadm is not installed'
case $version in v1.2?.* | v1.30.*) api=v1beta3 ;; *) api=v1beta4 ;; esac
# kubeadm reads it only beside its own documents, and would look up whatever they leave out.
said=$(run_kubeadm 9 config validate --config /dev/stdin 2>&1 >/dev/null <<TEXT
apiVersion: kubeadm.k8s.io/$api
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: 192.0.2.1 }
nodeRegistration: { name: node, criSocket: "unix:///run/none.sock" }
---
apiVersion: kubeadm.k8s.io/$api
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
