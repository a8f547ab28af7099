# $1 kubeadm's folder, $2 etcd's data by the inventory.
# shellcheck disable=SC2012 # these file names have no special characters
. Basics/file-reading.sh
. Lifecycle/Upgrade/kubeadm-files.sh
. Components/Etcd/etcd-data-folder.sh
. Access/Kubernetes/yaml-values.sh
set_up_kubeadm_files "$1"

find_etcd_data "$1" "$2"
set -- "$1" "$etcd_folder"
echo '[images]'
for name in $components; do
    [ -f "$manifests/$name.yaml" ] || continue
    echo "$name $(image_of "$manifests/$name.yaml")"
done
echo '[restorable]'; for name in $components; do [ -f "$manifests/$name.yaml" ] || [ ! -d "$kubeadm_tmp" ] || [ -z "$(backup_of "$name")" ] || echo "$name"; done
echo '[parked]'; for name in $components; do [ ! -f "/var/lib/rollbook-host/parked/$name.yaml" ] || echo "$name"; done
config="/var/lib/kubelet/config.yaml"
echo '[leftovers]'; for folder in "$kubeadm_tmp"/kubeadm-upgraded-manifests*; do [ ! -d "$folder" ] || echo "$folder"; done
echo '[cut]'
[ ! -f "$config" ] || ! any_exists "$kubeadm_tmp"/kubeadm-upgraded-manifests* ||
    find "$kubeadm_tmp" -maxdepth 1 -name 'kubeadm-upgraded-manifests*' -newer "$config" 2>/dev/null | head -n 1
echo '[written]'
if find_program kubeadm && times=$(stat -Lc '%Z %Y' "$program_file" "$config" 2>/dev/null); then
    installed_at=${times%% *}
    written_at=${times##* }
    [ "$written_at" -lt "$installed_at" ] || echo yes
fi
echo '[begun]'; print_file "$upgrade_marker"
echo '[process]'; upgrading_kubeadm
folder=$kubeadm_tmp; [ -d "$folder" ] || folder=$kubernetes
echo '[free]'; free=$(stat -f -c '%a * %S' "$folder" 2>/dev/null); echo "$((${free:-0}))"
echo '[etcd]'; [ ! -d "$2" ] || { used=$(timeout 3 du -sk "$2" 2>/dev/null); echo "${used%%[!0-9]*}"; }
echo '[spare]'
if any_exists "$kubeadm_tmp"/kubeadm-backup-etcd-*; then
    older_copies kubeadm-backup-etcd- | tr '\n' '\0' | timeout 3 xargs -0 -r du -sk 2>/dev/null | awk '{ n += $1 } END { print n + 0 }'
else
    echo 0
fi
echo '[end]'
