# Defines `balancing`, which prints a line for each such program: `haproxy host`, `keepalived container`; `ipvs host` is the kernel's own.
balancing() {
    own=$(readlink /proc/self/ns/pid)
    for d in /proc/[0-9]*; do
        { read -r c <"$d/comm"; } 2>/dev/null || continue
        case $c in haproxy | nginx | envoy | traefik | keepalived | kube-vip | pacemakerd | ucarp | vrrpd) ;; *) continue ;; esac
        if place=$(readlink "$d/ns/pid") && [ "$place" != "$own" ]; then echo "$c container"; else echo "$c host"; fi
    done | sort -u
    ! grep -q '^TCP' /proc/net/ip_vs 2>/dev/null || echo 'ipvs host'
}
