# $1 kubeadm's folder, $2 etcd's data by the inventory.
# shellcheck disable=SC2005 # lists are split into words on purpose
# shellcheck disable=SC2012 # these file names have no special characters
. Lifecycle/Upgrade/kubeadm-files.sh
. Components/Etcd/etcd-data-folder.sh

set -- "$1" "$(etcd_data "$1" "$2")"
echo '[images]'
for c in $components; do
    [ ! -f "$manifests/$c.yaml" ] || echo "$c $(sed -n 's/^ *image: *//p' "$manifests/$c.yaml" | tr -d "\"'" | head -n 1)"
done
echo '[restorable]'; for c in $components; do [ -f "$manifests/$c.yaml" ] || [ -z "$(backup_of "$c")" ] || echo "$c"; done
echo '[parked]'; for c in $components; do [ ! -f "/var/lib/rollbook-host/parked/$c.yaml" ] || echo "$c"; done
config="/var/lib/kubelet/config.yaml"
echo '[leftovers]'; for d in "$tmp"/kubeadm-upgraded-manifests*; do [ ! -d "$d" ] || echo "$d"; done
echo '[cut]'; [ ! -f "$config" ] || find "$tmp" -maxdepth 1 -name 'kubeadm-upgraded-manifests*' -newer "$config" 2>/dev/null | head -n 1
echo '[written]'
own=$(command -v kubeadm) && made=$(stat -Lc %Z "$own") && wrote=$(stat -c %Y "$config" 2>/dev/null) && [ "$wrote" -ge "$made" ] && echo yes
echo '[begun]'; echo "$(cat "$begun" 2>/dev/null)"
echo '[process]'; upgrading
d=$tmp; [ -d "$d" ] || d=$kubernetes
echo '[free]'; echo "$(($(stat -f -c '%a * %S' "$d" 2>/dev/null || echo 0)))"
echo '[etcd]'; [ ! -d "$2" ] || timeout 3 du -sk "$2" 2>/dev/null | cut -f1
echo '[spare]'; older_copies kubeadm-backup-etcd- | tr '\n' '\0' |
    timeout 3 xargs -0 -r du -sk 2>/dev/null | awk '{ n += $1 } END { print n + 0 }'
echo '[end]'
