# Takes resources, and has the API server store every object of them again.
#
# An empty patch changes nothing, but the API server writes an object that it read with an old key. `kubectl replace` would
# put the whole object into its last-applied annotation, and the next `kubectl apply` would then delete every key that a
# controller has added.
. Basics/shell-basics.sh
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
identities='{{range .items}}{"apiVersion":"{{.apiVersion}}","kind":"{{.kind}}","metadata":{
{{- with .metadata.namespace}}"namespace":"{{.}}",{{end}}"name":{{printf "%q" .metadata.name}}}}{{"\n"}}{{end}}'
# RESOURCE: the configuration may name one whose CRD is not installed. If it is built in, `encryption.prove` finds its objects.
lacks_definition() {
    local found
    case $1 in *.*.*) ;; *) return 1 ;; esac
    found=$(run_kubectl get customresourcedefinition "$1" --ignore-not-found -o name) && [ -z "$found" ]
}
for resource; do
    objects=$(run_kubectl get "$resource" --all-namespaces -o go-template="$identities") || lacks_definition "$resource" || exit
    [ -n "$objects" ] || continue
    said=$(printf '%s\n' "$objects" | run_kubectl patch -f - --type=merge -p '{}' 2>&1 >/dev/null) && continue
    code=$?
    # An object that was deleted meanwhile needs no rewriting.
    deleted='^Error from server (NotFound)'
    complaint=$(printf '%s\n' "$said" | grep -v -e "$deleted" -e '^Warning:' | head -n 1 | cut -c1-300)
    [ -z "$complaint" ] || fail "$complaint"
    if [ "$code" != 1 ] || ! printf '%s\n' "$said" | grep -q "$deleted"; then
        fail "kubectl ended with $code while it wrote the $resource"
    fi
done
