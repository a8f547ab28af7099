# $1 the folder of kubernetes, $2 the component.
. Access/Kubernetes/api-server-of-etcd.sh
. Access/Kubernetes/etcd-drain.sh
kubernetes=$1
name=$2
manifest=$kubernetes/manifests/$name.yaml

has_restarted() {
    if [ "$name" = etcd ]; then has_new_etcd "$old"; else is_restarted "$name" "$old"; fi
}

[ -f "$manifest" ] || fail "there is no $manifest"
# Nothing is drained for a restart that cannot follow.
with_new_label "$manifest" >/dev/null
case $name in
etcd)
    client=$(etcd_client_url)
    drain_api_server_of "$client"
    end_drained_api_server "$client" ;;
kube-apiserver) drain_api_server ;;
esac
old=$(processes "$name") || exit
if [ "$name" = etcd ]; then drain_etcd_pod; fi
replace_pod "$name" || exit
within 180 has_restarted || fail "$name was not restarted within 3 min of the change of its manifest"
