# Defines `read_cordon NODE`, and `patch_node NODE PATCH`, which fails if the node was changed since.
# Sets: cordoned_by is_cordoned node_version
. Access/Kubernetes/kubectl.sh

read_cordon() {
    local seen
    seen=$(run_kubectl get node "$1" -o go-template='{{.metadata.resourceVersion}} {{if .spec.unschedulable}}yes{{else}}no{{end -}}
{{with .metadata.annotations}}{{with index . "rollbook.io/cordoned-by"}} {{.}}{{end}}{{end}}') || exit 1
    # shellcheck disable=SC2086 # the answer is split into words on purpose
    set -- $seen
    node_version=$1
    is_cordoned=$2
    cordoned_by=${3:-}
}
patch_node() {
    local said
    said=$(run_kubectl patch node "$1" --type=merge -p "$2" 2>&1) && return 0
    case $said in *Conflict* | *'has been modified'*) return 1 ;; esac
    printf '%s\n' "$said" >&2
    exit 1
}
