# Defines `node_files KUBERNETES`, which prints the kubeconfigs and manifests that kubeadm writes, one on a line.
# Other files in that folder, such as a cloud provider's, are the operator's.
node_files() {
    local name
    for name in admin super-admin controller-manager scheduler kubelet bootstrap-kubelet; do echo "$1/$name.conf"; done
    for name in kube-apiserver kube-controller-manager kube-scheduler etcd; do echo "$1/manifests/$name.yaml"; done
}
