# Read-only: the fact `host.load-balancer`, parsed by LoadBalancerState.
# shellcheck disable=SC2086 # lists are split into words on purpose
# shellcheck disable=SC2020 # several characters become the same one
. Components/LoadBalancer/balancing-process.sh
. Components/LoadBalancer/balancer-includes.sh
. Components/LoadBalancer/nginx-routing.sh

export LC_ALL=C
me=$(uname -n)
me=${me%%.*}
say() {
    echo "[$1]"
    said=$(timeout "$2" "$1" $3 2>&1 </dev/null)
    echo "$?"
    [ -z "$said" ] || printf '%s\n' "$said" | tail -n 20 | sed 's/^/| /'
}
# FILE: its lines without comments and passwords; VRRP's is replaced with a digest.
without_passwords() {
    tr -d '\r' <"$1" | sed 's/[#!].*//' | while read -r line || [ -n "$line" ]; do
        case $line in
        *auth_pass[[:space:]]*)
            printf '%s\n' "${line#*auth_pass}" | {
                read -r password rest
                digest=$(printf %.8s "$password" | sha256sum | cut -c1-4)
                printf '%sauth_digest %s%s\n' "${line%%auth_pass*}" "$digest" "$(printf %s "$rest" | tr -cd '}')"
            }
            ;;
        *[Pp]ass*word* | *auth_pass*) ;;
        *) printf '%s\n' "$line" ;;
        esac
    done
}
# The name that keepalived compares with `@NAME`: that of its option --config-id, else the host's.
config_id() {
    for process in /proc/[0-9]*; do
        read -r name 2>/dev/null <"$process/comm" && [ "$name" = keepalived ] || continue
        tr '\0' '\n' <"$process/cmdline" | sed -En '/^(-i|--config-id)$/{n;p;q;}; s/^(-i|--config-id=)(.+)/\2/p'
    done | grep -m 1 . || echo "$me"
}
echo '[processes]'; balancing
echo '[installed]'
for program in haproxy keepalived nginx; do command -v "$program" >/dev/null 2>&1 && echo "$program"; done
echo '[configured]'
[ -s "$1" ] && echo haproxy
[ -s "$2" ] && echo keepalived
[ -s "$3" ] && echo nginx
echo '[units]'
for unit in haproxy keepalived nginx; do
    active=$(systemctl is-active "$unit" 2>/dev/null)
    enabled=$(systemctl is-enabled "$unit" 2>/dev/null)
    echo "$unit ${active:-none} ${enabled:-none}"
done
files=; root=
for process in /proc/[0-9]*; do
    if read -r name 2>/dev/null <"$process/comm" && [ "$name" = haproxy ]; then
        # One in a container has files of its own there. systemd gives services mounts of their own, too, but the same root.
        root=
        [ -d "$process/root/" ] && [ ! "$process/root/" -ef / ] && root=$process/root
        files=$(tr '\0' '\n' <"$process/cmdline" | sed -n "/^-f\$/{n;s|^|$root|;p;}")
        for file in $files; do [ -e "$file" ] || files=; done
        [ -z "$files" ] || break
    fi
done
[ -n "$files" ] || root=
if [ -z "$files" ] && [ -s "$1" ]; then
    set -f
    settings=$({ systemctl show haproxy -p Environment --value; cat /etc/default/haproxy /etc/sysconfig/haproxy; } 2>/dev/null |
        grep -v '^#' | tr ' "'"'" '\n\n\n')
    for file in $(printf '%s\n' "$settings" | sed -n '/-f$/{n;p;}') $(printf '%s\n' "$settings" | sed -n 's/^CFGDIR=//p'); do
        [ "$file" = "$1" ] || files="$files $file"
    done
    set +f
    files="$1 $files"
fi
options=
for file in $files; do [ -e "$file" ] && options="$options -f $file"; done
echo '[haproxy-options]'
echo "$options"
[ -n "$options" ] && [ -z "$root" ] && command -v haproxy >/dev/null 2>&1 && say haproxy 4 "-c $options"
[ -s "$2" ] && command -v keepalived >/dev/null 2>&1 && say keepalived 3 "-t -f $2"
[ -s "$3" ] && command -v nginx >/dev/null 2>&1 && say nginx 2 "-t -c $3"
proxy=$(layout haproxy $files)
vrrp=$(layout keepalived "$2")
streams=
[ ! -e "$3" ] || streams=$(layout nginx "$3")
printf '[layout-haproxy]\n%s\n' "$proxy"
printf '[layout-nginx]\n%s\n' "$streams"
printf '[layout-keepalived]\nid\t%s\n%s\n' "$(config_id)" "$vrrp"
# Only the lines that HAProxyBackends reads: others have passwords.
heads='backend|cache|crt-store|defaults|fcgi-app|frontend|global|http-errors|listen|log-forward|mailers|peers|program|resolvers|ring|traces|userlist'
routing='bind|server|default-server|server-template|default_backend|use_backend|timeout'
echo '[backends]'
printf '%s' "$proxy" | files_of_layout | while IFS= read -r file; do
    grep -ahE "^[[:space:]]*($heads|$routing)([[:space:]]|\$)" "$file"
done
echo '[nginx-routing]'
[ -z "$streams" ] || printf '%s' "$streams" | files_of_layout | while IFS= read -r file; do
    echo "#file $file"
    nginx_routing "$file"
done
echo '[nonlocal]'
cat /proc/sys/net/ipv4/ip_nonlocal_bind 2>/dev/null
echo '[vrrp]'
printf '%s' "$vrrp" | files_of_layout | while IFS= read -r file; do
    echo "#file $file"
    without_passwords "$file"
done
echo '[end]'
