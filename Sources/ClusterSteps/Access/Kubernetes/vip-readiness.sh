# $1 where the VIP leads.
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/api-endpoint.sh

server=$1; named=$(endpoint "$conf")
ask vip /readyz; echo end
