# Read-only: the fact `kubernetes.deprecated-requests`, parsed by DeprecatedRequests.
. Access/Kubernetes/quick-request.sh
metrics=$(quick_get /metrics exec 2>/dev/null) || metrics=$(K get --raw /metrics) || exit
printf '%s\n' "$metrics" | grep '^apiserver_requested_deprecated_apis{'
echo end
