# $1 the API's URL through the VIP.
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/api-endpoint.sh

server=$1; find_endpoint_name "$conf"
ask vip /readyz; echo end
