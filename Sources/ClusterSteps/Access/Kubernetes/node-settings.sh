# Read-only: the fact `node.settings`, parsed by NodeSettings. $1 kubeadm's folder.
. Basics/file-packing.sh
pack_files "$1"/manifests/*.yaml "$1"/manifests/*.yml "$1"/manifests/*.json "/var/lib/kubelet/config.yaml"
