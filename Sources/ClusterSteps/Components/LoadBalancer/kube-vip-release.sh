# Stops this master's kube-vip, which has lost its leases and would keep its addresses until its renew deadline.
#
# $1 the VIP, $2 the API's port. The kubelet starts kube-vip again, as a standby.
. Basics/shell-basics.sh
. Components/LoadBalancer/kube-vip-processes.sh
vip=$1
port=$2

# An idle client, such as kube-proxy, would notice the move only after 30 s, and miss all changes until then. Not every kernel can do this.
reset_connections() { ss -K -t state established "src [$vip] and ( sport = :$port or dport = :$port )" >/dev/null 2>&1; }
has_ended() {
    local process
    for process in $old; do [ ! -d "/proc/$process" ] || return 1; done
    ! has_address "$vip"
}

old=$(kube_vip_processes)
# A reset reaches other hosts only while the address is still here.
reset_connections
for process in $old; do kill "$process"; done
# A connection that is still open when the address goes would hang until its client's timeout.
for _ in $(seq 100); do
    has_address "$vip" || break
    reset_connections
    sleep 0.02
done
within 20 has_ended || fail "kube-vip does not end, or does not release the VIP $vip"
# This host's own clients have connected to it again meanwhile.
reset_connections || :
