# Stops this master's kube-vip, which has lost its leases and would announce its addresses until its renew deadline.
#
# $1 the VIP, $2 the API's port, $3 `true` if the master had the VIP before the handover; with a short lease, it may be gone by now.
# The kubelet starts kube-vip again, as a standby.
. Basics/shell-basics.sh
. Components/LoadBalancer/kube-vip-processes.sh
. Components/LoadBalancer/kube-vip-connections.sh
vip=$1
port=$2
had_address=$3

# Without the address, this host could neither answer an open request nor reset it, and the client would wait until its timeout.
# The kernel deletes the copy by itself if the run is interrupted. Only IPv4 addresses have a label.
keep_address() {
    case $vip in *:*) return 1 ;; esac
    [ "$had_address" = true ] || return 1
    ip addr add "$vip/32" dev lo label "$kept_label" scope host valid_lft 15 preferred_lft 15 2>/dev/null
}
# An `ip` that fails has not seen that the VIP is gone.
has_released_vip() {
    local addresses
    addresses=$(ip -o addr show to "$vip") || return 1
    ! printf '%s' "$addresses" | grep -qv "$kept_label"
}
has_ended() {
    local process
    for process in $old; do [ ! -d "/proc/$process" ] || return 1; done
}
# SIGNAL
signal_old() {
    local process
    for process in $old; do kill -s "$1" "$process" 2>/dev/null; done
}

old=$(kube_vip_processes "$vip")
keep_address || reset_connections "$vip" "$port"
signal_old TERM
# A kube-vip that is killed would leave its addresses on the host.
within 20 has_released_vip || fail "kube-vip does not release the VIP $vip"
# With `health_check_port` or UPnP, kube-vip 1.2 leaves the election but never ends, so it would never take the VIP again.
within 10 has_ended || signal_old KILL
within 10 has_ended || fail "kube-vip does not end"
