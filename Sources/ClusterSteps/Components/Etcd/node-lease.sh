# Keeps a master's Node Ready while its only etcd is down. $1 the folder of kubernetes, $2 node-lease-loop.sh, $3 the timeout in seconds.
#
# From 1.33, the kubelet uses its own master's API server, so it cannot renew its Lease without this etcd. After 50 s the Node would be
# NotReady, and its pods would leave their Services although they work.
. Access/Kubernetes/api-server-of-etcd.sh
kubernetes=$1
loop=$2
seconds=$3
unit=rollbook-node-lease

[ -f "$kubernetes/manifests/etcd.yaml" ] && [ -f "$kubernetes/manifests/kube-apiserver.yaml" ] || exit 0
has_only_this_etcd "$(etcd_client_url)" && is_used_by_kubelet || exit 0
[ -n "$(listening_api_servers)" ] || exit 0

set_up_kubectl "$kubernetes" 127.0.0.1 6443 10
addresses=$(service_addresses) || exit 1
port=$(K -n default get endpointslice kubernetes -o 'jsonpath={.ports[0].port}') || exit 1
pick_api_server_flag advertise-address
set --
for other in $addresses; do
    [ "$other" != "$picked" ] || continue
    case $other in *:*) other="[$other]" ;; esac
    set -- "$@" "https://$other:$port"
done
[ "$#" != 0 ] || fail 'the Service kubernetes has no other API server'

conf=$kubernetes/kubelet.conf
own=
user=$(K auth whoami -o 'jsonpath={.status.userInfo.username}') || exit 1
node=${user#system:node:}
[ "$node" != "$user" ] || fail "the user of $conf is $user, which is not a Node"

systemctl stop "$unit" 2>/dev/null
umask 077
printf %s "$loop" >"/run/$unit.sh" || exit 1
systemd-run -q --collect --unit="$unit" -p "RuntimeMaxSec=$seconds" --setenv="PATH=$PATH" /bin/sh "/run/$unit.sh" "$conf" "$node" "$@"
