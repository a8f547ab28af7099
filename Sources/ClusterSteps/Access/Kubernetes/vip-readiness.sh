# $1 the API's URL through the VIP.
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/api-endpoint.sh
set_up_api "$1" "$2" "$3" "$4"
require_kubectl
shift 4

api_url=$1; find_endpoint_name "$api_kubeconfig"
print_api_answer vip /readyz; echo end
