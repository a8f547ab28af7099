# Defines `balancing`, which prints a line for each such program: `haproxy host`, `keepalived container`; `ipvs host` is the kernel's own.
. Basics/lines.sh
# shellcheck disable=SC2154 # lines.sh sets `eol`
balancing() {
    seen_balancing=$eol
    balancing_programs='envoy haproxy keepalived kube-vip nginx pacemakerd traefik ucarp vrrpd'
    for d in /proc/[0-9]*; do
        { read -r c <"$d/comm"; } 2>/dev/null || continue
        case " $balancing_programs " in *" $c "*) ;; *) continue ;; esac
        if has_other_pids "$d"; then c="$c container"; else c="$c host"; fi
        seen_balancing=$seen_balancing$c$eol
    done
    for c in $balancing_programs; do
        for place in container host; do
            case $seen_balancing in *"$eol$c $place$eol"*) echo "$c $place" ;; esac
        done
    done
    [ ! -e /proc/net/ip_vs ] || ! grep -q '^TCP' /proc/net/ip_vs 2>/dev/null || echo 'ipvs host'
}
has_other_pids() {
    [ ! "$1/ns/pid" -ef /proc/self/ns/pid ] || return 1
    [ ! -e "$1/ns/pid" ] || return 0
    place=$(readlink "$1/ns/pid") && [ "$place" != "$(readlink /proc/self/ns/pid)" ]
}
