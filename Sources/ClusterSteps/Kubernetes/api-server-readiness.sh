# Read-only: the fact `apiserver.ready`, parsed by APIServerReadiness.
. Kubernetes/api-request.sh
. Kubernetes/aggregated-apis.sh

behind() {
    get /apis/apiregistration.k8s.io/v1/apiservices || { printf 'apis\tno\t%s\n' "$said"; return; }
    printf 'apis\tok\t\n'
    for api in $(printf '%s\n' "$said" | aggregated); do ask "$(printf 'api\t%s' "$api")" "/apis/$api" & done
    wait
}
[ ! -f "$manifest" ] || echo manifest
ask readyz /readyz &
ask cluster /api/v1/namespaces/kube-system 's/.*"uid":"\([^"]*\)".*/\1/p' &
behind &
wait
echo end
