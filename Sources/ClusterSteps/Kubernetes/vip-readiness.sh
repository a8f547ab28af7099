# $1 where the VIP leads.
. Kubernetes/api-request.sh
. Kubernetes/api-endpoint.sh

server=$1; named=$(endpoint "$conf")
ask vip /readyz; echo end
