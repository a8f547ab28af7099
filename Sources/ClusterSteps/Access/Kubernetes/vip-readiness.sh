# $1 the API's URL through the VIP.
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/api-endpoint.sh

server=$1; named=$(endpoint "$conf")
ask vip /readyz; echo end
