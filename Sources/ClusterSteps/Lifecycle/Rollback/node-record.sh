# The record of what a node had before a run: versions of packages, the kubelet's files, and the manifests of the control plane.
#
# `open_record KUBERNETES RUN` comes first. A file that the node did not have is not in the record.
# Reads: upgrade_marker
# Sets: kubelet record recorded_files records
. Lifecycle/Upgrade/kubeadm-files.sh

records="/var/lib/rollbook-host/before-upgrade"
kubelet="/var/lib/kubelet"
# kubeadm writes the first three files. The last file marks an upgrade that was started and not finished.
recorded_files="$kubelet/config.yaml $kubelet/instance-config.yaml $kubelet/kubeadm-flags.env $upgrade_marker"

open_record() {
    set_up_kubeadm_files "$1"
    record=$records/$2
}
# ONE OTHER: both are missing, or they are equal.
are_alike() { if [ -e "$1" ]; then cmp -s "$1" "$2"; else [ ! -e "$2" ]; fi; }
