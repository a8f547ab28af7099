# Read-only: the fact `kubernetes.deprecated-requests`, parsed by DeprecatedRequests.
. Access/Kubernetes/api-get.sh
set_up_api "$1" "$2" "$3" "$4"
get_raw /metrics || exit
printf '%s\n' "$api_answer" | grep '^apiserver_requested_deprecated_apis{'
echo end
