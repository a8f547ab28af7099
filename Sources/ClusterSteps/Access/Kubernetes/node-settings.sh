# Read-only: the fact `node.settings`, parsed by NodeSettings. $1 kubeadm's folder.
set -- "$1"/manifests/*.yaml "$1"/manifests/*.yml "$1"/manifests/*.json "/var/lib/kubelet/config.yaml"
. Basics/pack-files.sh
