# Read-only: the fact `host.versions`, parsed by InstalledVersions.
. Basics/time-limit.sh
. Access/Kubernetes/manifest-copy.sh
. Access/Kubernetes/program-version.sh
. Access/Kubernetes/yaml-values.sh

echo '[kubelet]'; command -v kubelet && program_version kubelet
echo '[kubeadm]'; command -v kubeadm && program_version kubeadm
echo '[kubectl]'; command -v kubectl && limited 10 kubectl version --client 2>/dev/null
for m in kube-apiserver etcd; do
    echo "[$m-image]"
    images_of "$1/manifests/$m.yaml"
done
echo '[manifests]'; manifests "$1/manifests"
echo '[etcd]'; command -v etcd && limited 10 etcd --version 2>/dev/null
echo '[containerd]'; command -v containerd && program_version containerd
echo '[crio]'; command -v crio && limited 10 crio --version 2>/dev/null | head -n 3
echo '[end]'
