# Starts a drill's fault once, and only after the timer that ends it is set.
#
# $1 the drill, $2 the folder of kubernetes, $3 the fault, $4 its seconds, $5 the ports of SSH.
. Diagnostics/Drills/drill-way-back.sh
. Access/Kubernetes/static-pod.sh
lock_drill
kubernetes=$2
ssh_ports=$5
[ "$last_drill" != "$1" ] || exit 0
# The fault may break the SSH connection.
trap '' HUP PIPE TERM

service=
pod=
is_cut_off=no
case $3 in
proxy) if systemctl is-active -q haproxy; then service=haproxy; else service=nginx; fi ;;
keepalived | kubelet) service=$3 ;;
apiserver) pod=kube-apiserver ;;
etcd) if [ -f "$kubernetes/manifests/etcd.yaml" ]; then pod=etcd; else service=etcd; fi ;;
holder | master)
    is_cut_off=yes
    # A dead host does not answer ARP for the VIP. The firewall rules drop the last advertisement of the stopping keepalived.
    if systemctl is-active -q keepalived; then service=keepalived; fi
    ;;
esac
manifest=$kubernetes/manifests/$pod.yaml
aside=$kubernetes/manifests/.rollbook-drill

healing_commands() {
    [ "$is_cut_off" = no ] || echo 'nft add table inet rollbook_drill; nft delete table inet rollbook_drill'
    [ -z "$service" ] || echo "systemctl reset-failed $service || :; systemctl start $service"
    [ -z "$pod" ] || echo "[ ! -e '$aside' ] || mv -T '$aside' '$manifest'"
}
# HOOK INTERFACE: a chain that lets only loopback, neighbour discovery and SSH through.
dropping_chain() {
    echo "table inet rollbook_drill { chain $1 {
        type filter hook $1 priority -500; policy drop
        $2 lo accept
        icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
        tcp dport { $ssh_ports } accept
        tcp sport { $ssh_ports } accept
    }; }"
}
cut_off() { { dropping_chain input iif && dropping_chain output oif; } | nft -f -; }
crash_pod() {
    local running process
    running=$(processes "$pod") || exit
    mv -T "$manifest" "$aside" || exit 1
    for process in $running; do kill -KILL "$process"; done
    # With a new label it is a different pod, so the kubelet applies no crash back-off.
    relabel "$aside"
}

[ -z "$service" ] || systemctl is-active -q "$service" || fail "$service does not run as a unit of systemd"
[ "$is_cut_off" = no ] || command -v nft >/dev/null || fail 'nft is not installed (package nftables)'
healing_commands | arm_way_back "$4" || fail 'the timer that ends the fault cannot be started'
[ "$is_cut_off" = no ] || cut_off || exit 1
[ -z "$service" ] || systemctl stop "$service" || exit 1
[ -z "$pod" ] || crash_pod
echo "$1 $(date +%s)" | replace "$drill_folder/started"
