# Read-only: the fact `kubeadm.objection`, parsed by KubeadmObjection. $1 a configuration of the kubelet or of kube-proxy.
. Basics/shell-basics.sh
version=$(kubeadm version -o short 2>/dev/null) || fail 'kubeadm is not installed'
case $version in v1.2?.* | v1.30.*) api=v1beta3 ;; *) api=v1beta4 ;; esac
# kubeadm reads it only beside its own documents, and would look up whatever they leave out.
said=$(timeout 9 kubeadm config validate --config /dev/stdin 2>&1 <<TEXT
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
1) objection=$(printf '%s\n' "$said" | grep -vE '^([IW][0-9]{4} |To see the stack trace)' | tail -n 1) ;;
*) fail 'kubeadm config validate did not end in time' ;;
esac
printf '[objection]\n%s\n[end]\n' "${objection#*\}: }"
