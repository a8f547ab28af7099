# $1 the folder of kubernetes.
. Access/Kubernetes/api-server-drain.sh
kubernetes=$1
drain_api_server
