# $1 etcd's folder by the inventory, $2 kubeadm's.
. Components/Etcd/etcd-data-folder.sh

set -- "$(etcd_data "$2" "$1")" "$2"
echo '[folders]'
look() {
    at=$2
    while [ ! -e "$at" ] && [ -n "$at" ]; do at=${at%/*}; done
    at=${at:-/}
    if [ -w "$at" ]; then mode=rw; else mode=ro; fi
    space=$(stat -fc '%T %S %b %a %c %d' "$at")
    case $space in */*) space=${space%%/*}_${space#*/} ;; esac
    printf '%s %s %s %s %s\n' "$1" "$mode" "$(stat -Lc %d "$at")" "$space" "$2"
}
look etcd "$1"; look kubernetes "$2"; look kubelet /var/lib/kubelet
for folder in /var/lib/containerd /var/lib/containers /var/lib/docker; do
    [ -d "$folder" ] && look runtime "$folder"
done
look log /var/log
echo '[etcd]'; [ -d "$1" ] && du -sB1 "$1" 2>/dev/null | cut -f1
echo '[database]'; stat -Lc %s "$1/member/snap/db" 2>/dev/null
echo '[end]'
