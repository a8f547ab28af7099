# Defines `balancing`, which prints a line for each such program: `haproxy host`, `keepalived container`; `ipvs host` is the kernel's own.
. Basics/lines.sh
. Components/LoadBalancer/program-processes.sh
balancing() {
    local seen_balancing balancing_programs process program place
    seen_balancing=$eol
    balancing_programs='envoy haproxy keepalived kube-vip nginx pacemakerd traefik ucarp vrrpd'
    for process in /proc/[0-9]*; do
        { read -r program <"$process/comm"; } 2>/dev/null || continue
        case " $balancing_programs " in *" $program "*) ;; *) continue ;; esac
        if has_other_pids "$process"; then program="$program container"; else program="$program host"; fi
        seen_balancing=$seen_balancing$program$eol
    done
    for program in $balancing_programs; do
        for place in container host; do
            case $seen_balancing in *"$eol$program $place$eol"*) echo "$program $place" ;; esac
        done
    done
    [ ! -e /proc/net/ip_vs ] || ! grep -q '^TCP' /proc/net/ip_vs 2>/dev/null || echo 'ipvs host'
}
