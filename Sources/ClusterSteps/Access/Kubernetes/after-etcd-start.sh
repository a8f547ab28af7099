# Restarts an API server that is down for lack of its etcd, once that runs. It only saves time, so it never fails. $1 the folder of kubernetes.
. Access/Kubernetes/api-server-of-etcd.sh
kubernetes=$1
[ -f "$kubernetes/manifests/etcd.yaml" ] || exit 0
within 60 has_new_etcd '' || exit 0
recover_api_server_of "$(etcd_client_url)" || :
