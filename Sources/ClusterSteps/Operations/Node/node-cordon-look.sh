# Defines `look`, which sets `version cordoned by`, and `write PATCH`, which ends with 75 when the node was changed meanwhile.
# shellcheck disable=SC2086 # lists are split into words on purpose
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. Access/Kubernetes/kubectl.sh

node=$1; run=$2
look() {
    seen=$(K get node "$node" -o go-template='{{.metadata.resourceVersion}} {{if .spec.unschedulable}}yes{{else}}no{{end -}}
{{with .metadata.annotations}}{{with index . "rollbook.io/cordoned-by"}} {{.}}{{end}}{{end}}') || exit 1
    set -- $seen; version=$1 cordoned=$2 by=${3:-}
}
write() {
    if said=$(K patch node "$node" --type=merge -p "$1" 2>&1); then return 0; fi
    case $said in *Conflict* | *'has been modified'*) return 75 ;; esac
    printf '%s\n' "$said" >&2; exit 1
}
