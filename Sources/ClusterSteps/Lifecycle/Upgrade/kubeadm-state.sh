# $1 kubeadm's folder, $2 etcd's data by the inventory.
# shellcheck disable=SC2012 # these file names have no special characters
# shellcheck disable=SC2154 # the libraries set `unquoted` and `program_file`
. Basics/file-reading.sh
. Lifecycle/Upgrade/kubeadm-files.sh
. Components/Etcd/etcd-data-folder.sh

find_etcd_data "$1" "$2"
set -- "$1" "$etcd_folder"
echo '[images]'
read_images "$manifests"/*.yaml
for c in $components; do
    [ -f "$manifests/$c.yaml" ] || continue
    image_of "$manifests/$c.yaml"
    echo "$c $unquoted"
done
echo '[restorable]'; for c in $components; do [ -f "$manifests/$c.yaml" ] || [ ! -d "$tmp" ] || [ -z "$(backup_of "$c")" ] || echo "$c"; done
echo '[parked]'; for c in $components; do [ ! -f "/var/lib/rollbook-host/parked/$c.yaml" ] || echo "$c"; done
config="/var/lib/kubelet/config.yaml"
echo '[leftovers]'; for d in "$tmp"/kubeadm-upgraded-manifests*; do [ ! -d "$d" ] || echo "$d"; done
echo '[cut]'
[ ! -f "$config" ] || ! any_exists "$tmp"/kubeadm-upgraded-manifests* ||
    find "$tmp" -maxdepth 1 -name 'kubeadm-upgraded-manifests*' -newer "$config" 2>/dev/null | head -n 1
echo '[written]'
if find_program kubeadm && times=$(stat -Lc '%Z %Y' "$program_file" "$config" 2>/dev/null); then
    installed_at=${times%% *}
    written_at=${times##* }
    [ "$written_at" -lt "$installed_at" ] || echo yes
fi
echo '[begun]'; print_file "$begun"
echo '[process]'; upgrading
d=$tmp; [ -d "$d" ] || d=$kubernetes
echo '[free]'; free=$(stat -f -c '%a * %S' "$d" 2>/dev/null); echo "$((${free:-0}))"
echo '[etcd]'; [ ! -d "$2" ] || { used=$(timeout 3 du -sk "$2" 2>/dev/null); echo "${used%%[!0-9]*}"; }
echo '[spare]'
if any_exists "$tmp"/kubeadm-backup-etcd-*; then
    older_copies kubeadm-backup-etcd- | tr '\n' '\0' | timeout 3 xargs -0 -r du -sk 2>/dev/null | awk '{ n += $1 } END { print n + 0 }'
else
    echo 0
fi
echo '[end]'
