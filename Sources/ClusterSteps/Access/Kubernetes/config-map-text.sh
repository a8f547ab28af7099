# Read-only: the fact `kubernetes.config-map`, parsed by ConfigMapText. $1 namespace, $2 ConfigMap.
#
# It asks for a list, which is empty if there is no such ConfigMap.
# shellcheck disable=SC2154 # quick-request.sh sets `raw_answer`
. Access/Kubernetes/quick-request.sh
get_raw "/api/v1/namespaces/$1/configmaps?fieldSelector=metadata.name=$2" || exit
printf '%s\nend\n' "$raw_answer"
