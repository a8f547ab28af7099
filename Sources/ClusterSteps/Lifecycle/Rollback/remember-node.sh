# Creates the record of a run atomically. $1, if given, is an earlier run: it and all later runs are marked as rolled back.
. Lifecycle/Rollback/node-record.sh
. Access/Packages/package-queries.sh
. Access/Packages/plain-binaries.sh
. Basics/shell-basics.sh
open_record "$1" "$2"
find_package_manager
find_plain_kubelet
shift 2

umask 077
if [ ! -d "$record" ]; then
    draft=$records/.draft
    rm -rf "$draft" && mkdir -p "$draft" || fail "$draft cannot be made"
    for name in kubeadm kubelet kubectl; do
        version=$(version_on_node "$name")
        [ -z "$version" ] || echo "$name $version"
    done >"$draft/packages" || exit 1
    for component in $components; do recorded_files="$recorded_files $manifests/$component.yaml"; done
    for file in $recorded_files; do
        [ ! -e "$file" ] || cp -pL -- "$file" "$draft/" || fail "$file cannot be saved"
    done
    sync "$draft"/* "$draft" && mv -T "$draft" "$record" && sync "$records" || fail "$record cannot be made"
fi
[ -n "$1" ] || exit 0
# The names of runs sort by time.
for other in "$records"/*; do
    [ "$other" != "$record" ] && [ "$(printf '%s\n' "$1" "${other##*/}" | sort | head -n 1)" = "$1" ] || continue
    : >"$other/rolled-back" || exit 1
done
