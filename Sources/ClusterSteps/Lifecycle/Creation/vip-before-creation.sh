# Read-only: the fact `vip.before-creation`, parsed by VIPBeforeCreation. $1 the VIP, $2 its port, $3 both as in a URL, $4 the
# folder of kubernetes.
#
# A new host may have neither curl nor ping. Any attempt to connect makes the kernel look up the address on the link.
link_address() { ip neighbour show to "$1" 2>/dev/null | awk '/REACHABLE|DELAY/ { for (i = 1; i < NF; i++) if ($i == "lladdr") print $(i + 1) }'; }
# In some clouds the router answers for every address.
is_neighbour() {
    local own router
    own=$(link_address "$1")
    [ -n "$own" ] || return 1
    for router in $({ ip -4 route show default; ip -6 route show default; } 2>/dev/null | awk '$2 == "via" { print $3 }'); do
        if ip neighbour show to "$router" | grep -qF "$own"; then return 1; fi
    done
}

echo '[taken]'
if timeout 2 bash --norc -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null; then
    status=$(curl -q -gsk --noproxy '*' -m 3 -o /dev/null -w '%{http_code}' "https://$3/version" 2>/dev/null)
    case $status in 200 | 401 | 403) echo api ;; *) echo host ;; esac
elif ping -q -c 1 -W 1 "$1" >/dev/null 2>&1 || is_neighbour "$1"; then
    echo host
else
    echo free
fi
echo '[carrier]'
grep -lsE 'kube-vip|keepalived' "$4"/manifests/*
! systemctl is-active -q keepalived 2>/dev/null || echo keepalived
echo '[admin]'
# kube-vip's `mountPath` always ends in admin.conf; only the host's `path` says which file it gets.
grep -ls kube-vip "$4"/manifests/* | while IFS= read -r manifest; do
    grep -lE "^[^#]*path\"?: *[\"']?$4/admin\.conf" "$manifest"
done
echo '[end]'
