# Defines `balancing`, which prints a line for each such program: `haproxy host`, `keepalived container`; `ipvs host` is the kernel's own.
. Basics/lines.sh
# shellcheck disable=SC2154 # lines.sh sets `eol`
balancing() {
    seen_balancing=$eol
    for d in /proc/[0-9]*; do
        { read -r c <"$d/comm"; } 2>/dev/null || continue
        case $c in haproxy | nginx | envoy | traefik | keepalived | kube-vip | pacemakerd | ucarp | vrrpd) ;; *) continue ;; esac
        if has_other_pids "$d"; then c="$c container"; else c="$c host"; fi
        seen_balancing=$seen_balancing$c$eol
    done
    [ "$seen_balancing" = "$eol" ] || print_lines "$seen_balancing" '' | sort -u
    [ ! -e /proc/net/ip_vs ] || ! grep -q '^TCP' /proc/net/ip_vs 2>/dev/null || echo 'ipvs host'
}
has_other_pids() {
    [ ! "$1/ns/pid" -ef /proc/self/ns/pid ] && place=$(readlink "$1/ns/pid") && [ "$place" != "$(readlink /proc/self/ns/pid)" ]
}
