# Read-only: the fact `kubernetes.config-map`, parsed by ConfigMapText. $1 namespace, $2 ConfigMap.
#
# It asks for a list, which is empty if there is no such ConfigMap.
. Access/Kubernetes/api-get.sh
set_up_api "$1" "$2" "$3" "$4"
shift 4
get_raw "/api/v1/namespaces/$1/configmaps?fieldSelector=metadata.name=$2" || exit
printf '%s\nend\n' "$api_answer"
