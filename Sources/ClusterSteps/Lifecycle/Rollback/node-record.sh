# The record of what a node had before a run: versions of packages, the kubelet's files, and the manifests of the control plane.
#
# $1 kubeadm's folder and $2 the run, which are removed from the arguments. A file that the node did not have is not in the record.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. Lifecycle/Upgrade/kubeadm-files.sh

records="/var/lib/rollbook-host/before-upgrade"; record=$records/$2; shift 2
kubelet="/var/lib/kubelet"
# kubeadm writes the first three files. The last file marks an upgrade that was started and not finished.
files="$kubelet/config.yaml $kubelet/instance-config.yaml $kubelet/kubeadm-flags.env $begun"

# ONE OTHER: both are missing, or they are equal.
are_alike() { if [ -e "$1" ]; then cmp -s "$1" "$2"; else [ ! -e "$2" ]; fi; }
image_in() { sed -n 's/^[ -]*image: *//p' "$1" 2>/dev/null | tr -d "\"'" | head -n 1; }
