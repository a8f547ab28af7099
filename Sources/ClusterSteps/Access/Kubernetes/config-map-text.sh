# Read-only: $1 namespace, $2 ConfigMap, $3 key.
. Access/Kubernetes/kubectl.sh
K -n "$1" get configmap "$2" --ignore-not-found -o go-template="{{with .data}}{{index . \"$3\"}}{{end}}" || exit
printf '\nend\n'
