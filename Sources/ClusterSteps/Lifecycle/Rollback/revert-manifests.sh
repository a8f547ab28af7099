# Replaces the parked manifests of the control plane with those of a record.
. Lifecycle/Rollback/node-record.sh
. Basics/file-writing.sh
open_record "$1" "$2"

[ -f "$record/packages" ] || fail "there is no record $record"
# An old binary must never start on data that a new one has written.
for component in $components; do
    [ ! -f "$record/$component.yaml" ] || [ ! -e "$manifests/$component.yaml" ] || fail "$component is not parked"
done
for component in $components; do
    [ -f "$record/$component.yaml" ] || continue
    copy_file "$record/$component.yaml" "/var/lib/rollbook-host/parked/$component.yaml" || fail "$component.yaml cannot be put back"
done
