# Read-only: the fact `host.versions`, parsed by InstalledVersions.
. Basics/time-limit.sh
. Access/Kubernetes/manifest-copy.sh

echo '[kubelet]'; command -v kubelet && limited 10 kubelet --version 2>/dev/null
echo '[kubeadm]'; command -v kubeadm && limited 10 kubeadm version -o short 2>/dev/null
echo '[kubectl]'; command -v kubectl && limited 10 kubectl version --client 2>/dev/null
for m in kube-apiserver etcd; do
    echo "[$m-image]"
    sed -n 's/^[[:space:]]*image:[[:space:]]*//p' "$1/manifests/$m.yaml" 2>/dev/null
done
echo '[manifests]'; manifests "$1/manifests"
echo '[etcd]'; command -v etcd && limited 10 etcd --version 2>/dev/null
echo '[containerd]'; command -v containerd && limited 10 containerd --version 2>/dev/null
echo '[crio]'; command -v crio && limited 10 crio --version 2>/dev/null | head -n 3
echo '[end]'
