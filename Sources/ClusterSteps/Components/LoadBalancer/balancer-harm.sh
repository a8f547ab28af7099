# Checks whether a load balancer is worse off than it was at `note_state`. `is_harmed` leaves the reason in `harm`.
# Reads: before own program shared staged start vip
# Sets: answered harm held_vip joins_holder was_active
. Components/LoadBalancer/balancer-loading.sh

yes_if() { if "$@"; then echo yes; else echo no; fi; }
holds_vip() { [ -n "$vip" ] && ip -o addr show to "$vip" | grep -q .; }
answers() {
    local target
    target=$own
    if holds_vip; then target=$shared; fi
    curl -q -gsk --noproxy '*' -m 2 -o /dev/null -w '%{http_code}' "https://$target/version" | grep -qE '^(200|40[13])'
}
# Whatever answers there counts, or at least resolves the address: it may be another cluster's.
is_vip_elsewhere() {
    [ "$program" = keepalived ] && ! holds_vip || return 1
    curl -q -gsk --noproxy '*' -m 2 -o /dev/null "https://$shared/version"
    case $? in 7 | 28 | 127) ip neighbour show to "$vip" | grep -q REACHABLE ;; esac
}
note_state() {
    held_vip=$(yes_if holds_vip)
    answered=$(yes_if answers)
    was_active=$(yes_if systemctl is-active -q "$program")
    joins_holder=$(yes_if is_vip_elsewhere)
}

# Prints the first API server that was up, and is down.
lost_api_server() {
    servers | while read -r address name health _; do
        is_api_server "$address" && [ "$health" = down ] || continue
        if printf '%s\n' "$before" | grep -q "^$address [^ ]* up "; then echo "$name"; fi
    done | head -n 1
}
is_new_to_vip() { [ "$was_active" = no ] || ! grep -rqswF -- "$vip" "$staged/old"; }
# A keepalived that is new to a VIP may take it if no one has it. If it takes the VIP from a holder that it cannot hear, that is harm.
has_vip_moved() {
    [ "$program" = keepalived ] || return 1
    if [ "$held_vip" = no ] && [ "$joins_holder" = no ] && is_new_to_vip; then return 1; fi
    [ "$(yes_if holds_vip)" != "$held_vip" ]
}
is_harmed() {
    local lost
    harm=
    if ! systemctl is-active -q "$program"; then
        harm="$program has stopped"
    elif has_vip_moved; then
        if [ "$held_vip" = yes ]; then harm='it now does not hold the VIP'; else harm='it now holds the VIP'; fi
    # One request may meet the reload itself.
    elif [ "$answered" = yes ] && ! answers && ! answers; then
        harm='the API no longer answers through it'
    else
        lost=$(lost_api_server)
        [ -z "$lost" ] || harm="$lost is down"
    fi
    [ -n "$harm" ]
}
is_in_fault_state() {
    [ "$program" = keepalived ] || return 1
    journalctl -q -o cat -u keepalived --since "@$start" | grep -E 'Entering [A-Z]+ STATE' | tail -n 1 | grep -q FAULT
}
