# Resets the connections that the VIP still has on this master, and deletes the copy of it that `kube-vip-stop.sh` has kept.
#
# $1 the VIP, $2 the API's port.
. Components/LoadBalancer/kube-vip-connections.sh
reset_connections "$1" "$2"
ip -4 addr flush dev lo label "$kept_label" || exit 1
# This host's own clients have connected to the copy again meanwhile.
reset_connections "$1" "$2"
