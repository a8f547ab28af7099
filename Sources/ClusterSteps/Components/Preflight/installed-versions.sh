# Read-only: the fact `host.versions`, parsed by InstalledVersions.
. Access/Kubernetes/manifest-copy.sh

echo '[kubelet]'; command -v kubelet && timeout 2 kubelet --version 2>/dev/null
echo '[kubeadm]'; command -v kubeadm && timeout 2 kubeadm version -o short 2>/dev/null
echo '[kubectl]'; command -v kubectl && timeout 1 kubectl version --client 2>/dev/null
for m in kube-apiserver etcd; do
    echo "[$m-image]"
    sed -n 's/^[[:space:]]*image:[[:space:]]*//p' "$1/manifests/$m.yaml" 2>/dev/null
done
echo '[manifests]'; manifests "$1/manifests"
echo '[etcd]'; command -v etcd && timeout 1 etcd --version 2>/dev/null
echo '[containerd]'; command -v containerd && timeout 1 containerd --version 2>/dev/null
echo '[crio]'; command -v crio && timeout 1 crio --version 2>/dev/null | head -n 3
echo '[end]'
