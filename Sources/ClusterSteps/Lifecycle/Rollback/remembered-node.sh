# Read-only: the fact `node.remembered`, parsed by RememberedNode.
. Lifecycle/Rollback/node-record.sh
. Access/Kubernetes/yaml-values.sh
open_record "$1" "$2"

echo '[runs]'
ls "$records" 2>/dev/null
echo '[rolled-back]'
for other in "$records"/*; do [ ! -e "$other/rolled-back" ] || echo "${other##*/}"; done
echo '[packages]'
cat "$record/packages" 2>/dev/null
echo '[files]'
for file in $recorded_files; do are_alike "$record/${file##*/}" "$file" || echo "$file"; done
echo '[manifests]'
for component in $components; do
    [ -f "$record/$component.yaml" ] || continue
    now=$manifests/$component.yaml
    [ -f "$now" ] || now="/var/lib/rollbook-host/parked/$component.yaml"
    if are_alike "$record/$component.yaml" "$now"; then state=same; else state=other; fi
    echo "$component $state $(image_of "$record/$component.yaml") $(image_of "$now")"
done
echo '[end]'
