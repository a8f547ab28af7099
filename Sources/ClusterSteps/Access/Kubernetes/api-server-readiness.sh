# Read-only: the fact `apiserver.ready`, parsed by APIServerReadiness.
# shellcheck disable=SC2034 # quick-request.sh reads `client_key`
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/aggregated-apis.sh

behind() {
    get /apis/apiregistration.k8s.io/v1/apiservices || { printf 'apis\tno\t%s\n' "$said"; return; }
    printf 'apis\tok\t\n'
    case $said in *'"service":{'*) ;; *) return ;; esac
    for api in $(printf '%s\n' "$said" | aggregated); do ask "$(printf 'api\t%s' "$api")" "/apis/$api" & done
    wait
}
[ ! -f "$kubernetes/manifests/kube-apiserver.yaml" ] || echo manifest
ask readyz /readyz &
# This request uses kubectl: steps rely on kubectl, and like all Go clients it accepts fewer certificates than curl.
# The answer is small, so kubectl need not collect garbage.
(client_key=; export GOGC=400; ask cluster /api/v1/namespaces/kube-system uid) &
behind
wait
echo end
