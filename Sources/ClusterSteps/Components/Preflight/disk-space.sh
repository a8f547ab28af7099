# $1 etcd's folder by the inventory, $2 kubeadm's.
. Components/Etcd/etcd-data-folder.sh

find_etcd_data "$2" "$1"
set -- "$etcd_folder" "$2"
# PURPOSE FOLDER: notes it, with the nearest folder above it that exists.
add() {
    local at
    at=$2
    while [ ! -e "$at" ] && [ -n "$at" ]; do at=${at%/*}; done
    places=$places${at:-/}$eol
    folders=$folders$1$tab${at:-/}$tab$2$eol
}
print_folders() {
    local line at mode space
    for line; do
        at=${line#*"$tab"}
        at=${at%%"$tab"*}
        if [ -w "$at" ]; then mode=rw; else mode=ro; fi
        pick "$spaces" "$at$tab"; space=$picked
        case $space in */*) space=${space%%/*}_${space#*/} ;; esac
        pick "$devices" "$at$tab"
        printf '%s %s %s %s %s\n' "${line%%"$tab"*}" "$mode" "$picked" "$space" "${line##*"$tab"}"
    done
}
places=; folders=
add etcd "$1"; add kubernetes "$2"; add kubelet /var/lib/kubelet
for folder in /var/lib/containerd /var/lib/containers /var/lib/docker; do
    [ -d "$folder" ] && add runtime "$folder"
done
add log /var/log
spaces=$(with_lines "$places" stat -fc "%n$tab%T %S %b %a %c %d" --)
devices=$(with_lines "$places" stat -Lc "%n$tab%d" --)
echo '[folders]'; with_lines "$folders" print_folders
echo '[etcd]'; [ ! -d "$1" ] || { used=$(du -sB1 "$1" 2>/dev/null); echo "${used%%[!0-9]*}"; }
echo '[database]'; [ ! -e "$1/member/snap/db" ] || stat -Lc %s "$1/member/snap/db" 2>/dev/null
echo '[end]'
