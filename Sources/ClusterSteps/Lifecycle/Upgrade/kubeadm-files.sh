# What `kubeadm upgrade` reads and leaves on a node. `set_up_kubeadm_files KUBERNETES` comes first.
# Sets: components kubeadm_tmp kubernetes manifests upgrade_marker
components='etcd kube-apiserver kube-controller-manager kube-scheduler'
upgrade_marker="/var/lib/rollbook-host/kubeadm/begun"
set_up_kubeadm_files() {
    kubernetes=$1
    manifests=$kubernetes/manifests
    kubeadm_tmp=$kubernetes/tmp
}
# COMPONENT: prints kubeadm's newest copy of its manifest.
backup_of() {
    local newest file
    newest=
    for file in "$kubeadm_tmp"/kubeadm-backup-manifests-*/"$1.yaml"; do
        if [ -f "$file" ]; then newest=$file; fi
    done
    echo "$newest"
}
# Prints the process of a running `kubeadm upgrade`, and fails if there is none.
upgrading_kubeadm() {
    local process program
    for process in "/proc/"[0-9]*; do
        read -r program 2>/dev/null <"$process/comm" && [ "$program" = kubeadm ] || continue
        tr '\0' ' ' <"$process/cmdline" 2>/dev/null | grep -q ' upgrade ' || continue
        echo "${process##*/}"
        return 0
    done
    return 1
}
# PREFIX: prints all but the newest two folders whose name is PREFIX plus a time or a number. Other folders are the operator's.
older_copies() {
    find "$kubeadm_tmp/" -mindepth 1 -maxdepth 1 -type d -name "$1*" -printf '%T@ %f\n' 2>/dev/null | grep -E " $1[0-9-]+\$" |
        sort -rn | tail -n +3 | while read -r _ name; do echo "$kubeadm_tmp/$name"; done
}
