# Read-only: the fact `kubernetes.deprecated-requests`, parsed by DeprecatedRequests.
# shellcheck disable=SC2154 # quick-request.sh sets `raw_answer`
. Access/Kubernetes/quick-request.sh
get_raw /metrics || exit
printf '%s\n' "$raw_answer" | grep '^apiserver_requested_deprecated_apis{'
echo end
