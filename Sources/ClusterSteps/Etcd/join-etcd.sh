# $1 run, $2 all members as `--initial-cluster` wants them.
#
# The file as it was is kept in the folder of parked manifests.
. Etcd/installed-etcd.sh

[ -z "$fixed" ] || { printf '%s\n' "$fixed" >&2; exit 1; }
umask 077; mkdir -p "${parked%/*}"; old=${parked%/*}/etcd-joined-with.$1; new=$source.rollbook
[ "$form" != static-pod ] || new=${parked%/*}/.etcd.yaml.new
[ -e "$old" ] || { cp -p -- "$source" "$old.new" && sync "$old.new" && mv -T -- "$old.new" "$old"; } || exit 1
case $form in
static-pod) separator='='; cluster='--initial-cluster'; state='--initial-cluster-state' ;;
unit)
    if [ "$source" = "$conf" ]; then separator=': '; cluster=initial-cluster; state=initial-cluster-state
    else separator='='; cluster=ETCD_INITIAL_CLUSTER; state=ETCD_INITIAL_CLUSTER_STATE; fi ;;
esac
cp -p -- "$source" "$new" && awk -v cluster="$cluster" -v state="$state" -v sep="$separator" -v list="$2" -v form="$form" '
    { bare = $0; sub(/^ *(- *)?/, "", bare); head = substr($0, 1, length($0) - length(bare)); sub(/^["\047]/, "", bare) }
    index(bare, state) == 1 { next }
    index(bare, cluster) == 1 && substr(bare, length(cluster) + 1, 1) ~ /[=:]/ {
        print head cluster sep list; print head state sep "existing"; seen = 1; next }
    { print }
    END { if (!seen && form == "unit") { print cluster sep list; print state sep "existing" } }
    ' "$source" >"$new" && sync "$new" || exit 1
grep -qF -e "$2" "$new" || { echo "$source has no --initial-cluster to replace" >&2; exit 1; }
if cmp -s "$new" "$source"; then rm -f "$new"; else mv -T -- "$new" "$source" && sync "${source%/*}" || exit 1; fi
. Etcd/start-etcd.sh
