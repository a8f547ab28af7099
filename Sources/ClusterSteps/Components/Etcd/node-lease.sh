# Keeps a master's Node Ready while its only etcd is down.
# $1 `start` or `stop`; for `start` then the folder of kubernetes, node-lease-loop.sh, and the timeout in seconds.
#
# A kubelet that uses its own master's API server, as all do from 1.33, cannot renew its Lease without this etcd. After 50 s the Node
# would be NotReady, and its pods would leave their Services although they work.
. Access/Kubernetes/api-server-of-etcd.sh
unit=rollbook-node-lease
stop_unit() { systemctl stop "$unit" 2>/dev/null; }
if [ "$1" = stop ]; then
    stop_unit
    exit 0
fi
kubernetes=$2
loop=$3
seconds=$4

[ -f "$kubernetes/manifests/etcd.yaml" ] && [ -f "$kubernetes/manifests/kube-apiserver.yaml" ] || exit 0
has_only_this_etcd "$(etcd_client_url)" && is_used_by_kubelet || exit 0
set_up_kubectl "$kubernetes" 127.0.0.1 6443 10
run_kubectl get --raw /readyz >/dev/null 2>&1
case $? in
0) ;;
124) fail 'its API server did not answer /readyz within 10 s' ;;
# If the outage has begun already, the Node may as well show it.
*) exit 0 ;;
esac

addresses=$(service_addresses) || exit 1
port=$(run_kubectl -n default get endpointslice kubernetes -o 'jsonpath={.ports[0].port}') || exit 1
pick_api_server_flag advertise-address
set --
for other in $addresses; do
    [ "$other" != "$picked" ] || continue
    case $other in *:*) other="[$other]" ;; esac
    set -- "$@" "https://$other:$port"
done
[ "$#" != 0 ] || fail 'the Service kubernetes has no other API server'

api_kubeconfig=$kubernetes/kubelet.conf
stand_in_pki=
user=$(run_kubectl auth whoami -o 'jsonpath={.status.userInfo.username}') || exit 1
node=${user#system:node:}
[ "$node" != "$user" ] || fail "the user of $api_kubeconfig is $user, which is not a Node"

# This comes last, because a resume during the outage must keep the unit of its first attempt.
stop_unit
umask 077
printf %s "$loop" >"/run/$unit.sh" || exit 1
systemd-run -q --collect --unit="$unit" -p "RuntimeMaxSec=$seconds" --setenv="PATH=$PATH" /bin/sh "/run/$unit.sh" "$api_kubeconfig" "$node" "$@"
