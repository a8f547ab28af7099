# Read-only: the fact `apiserver.ready`, parsed by APIServerReadiness.
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/aggregated-apis.sh
set_up_api "$1" "$2" "$3" "$4"
require_kubectl

behind() {
    local api
    get_or_explain /apis/apiregistration.k8s.io/v1/apiservices || { printf 'apis\tno\t%s\n' "$api_answer"; return; }
    printf 'apis\tok\t\n'
    case $api_answer in *'"service":{'*) ;; *) return ;; esac
    for api in $(printf '%s\n' "$api_answer" | aggregated); do print_api_answer "$(printf 'api\t%s' "$api")" "/apis/$api" & done
    wait
}
[ ! -f "$kubernetes/manifests/kube-apiserver.yaml" ] || echo manifest
print_api_answer readyz /readyz &
# This request uses kubectl: steps rely on kubectl, and like all Go clients it accepts fewer certificates than curl.
# The answer is small, so kubectl need not collect garbage.
(has_curl_credentials=no; export GOGC=400; print_api_answer cluster /api/v1/namespaces/kube-system uid) &
behind
wait
echo end
