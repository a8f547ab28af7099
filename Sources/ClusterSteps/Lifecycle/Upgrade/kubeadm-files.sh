# $1 kubeadm's folder; a script that has its own arguments removes it from them.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
kubernetes=$1; manifests=$kubernetes/manifests; tmp=$kubernetes/tmp; begun="/var/lib/rollbook-host/kubeadm/begun"
components='etcd kube-apiserver kube-controller-manager kube-scheduler'
backup_of() {
    old=; for f in "$tmp"/kubeadm-backup-manifests-*/"$1.yaml"; do if [ -f "$f" ]; then old=$f; fi; done; echo "$old"
}
upgrading() {
    for d in "/proc/"[0-9]*; do
        if read -r c 2>/dev/null <"$d/comm" && [ "$c" = kubeadm ] && tr '\0' ' ' <"$d/cmdline" 2>/dev/null | grep -q ' upgrade '; then
            echo "${d##*/}"; return 0
        fi
    done
    return 1
}
# PREFIX: prints all but the newest two folders whose name is PREFIX plus a time or a number. Other folders are the operator's.
older_copies() {
    find "$tmp/" -mindepth 1 -maxdepth 1 -type d -name "$1*" -printf '%T@ %f\n' 2>/dev/null | grep -E " $1[0-9-]+\$" |
        sort -rn | tail -n +3 | while read -r _ name; do echo "$tmp/$name"; done
}
