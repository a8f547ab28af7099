# Read-only: the fact `host.load-balancer`, parsed by LoadBalancerState.
# shellcheck disable=SC2086 # lists are split into words on purpose
# shellcheck disable=SC2020 # several characters become the same one
. LoadBalancer/balancing-process.sh

export LC_ALL=C
me=$(uname -n)
me=${me%%.*}
say() {
    echo "[$1]"
    said=$(timeout "$2" "$1" $3 2>&1 </dev/null)
    echo "$?"
    printf '%s\n' "$said" | tail -n 20 | sed 's/^/| /'
}
show() (
    [ -r "$1" ] && [ "$2" -lt 6 ] && cd "$(dirname "$1")" || exit 0
    while read -r line || [ -n "$line" ]; do
        case $line in
        "@^$me "*) continue ;;
        "@$me "* | "@^"*) line=${line#* } ;;
        @*) continue ;;
        esac
        word=${line%%[[:space:]]*}
        rest=${line#"$word"}
        case $word in
        include | include[rmwba]*) for file in $rest; do show "$file" $(($2 + 1)); done ;;
        auth_pass)
            set -- "$1" "$2" $rest
            echo "auth_digest $(printf %.8s "$3" | sha256sum | cut -c1-4)"
            ;;
        [#!]*) ;;
        *) case $line in *[Pp]ass*word* | *auth_pass*) ;; *) printf '%s\n' "$line" ;; esac ;;
        esac
    done <"$(basename "$1")"
)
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
        place=$(stat -L -c %d:%i "$process/root/" 2>/dev/null) && [ "$place" != "$(stat -c %d:%i /)" ] && root=$process/root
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
echo '[backends]'
for place in $files; do
    [ ! -d "$place" ] || place="$place/*.cfg"
    for file in $place; do
        grep -hE '^[[:space:]]*(frontend|backend|listen|defaults|global|peers|ring|log-forward|bind|server|default-server|server-template|default_backend|use_backend)([[:space:]]|$)' "$file" 2>/dev/null
    done
done | head -n 2000
echo '[nonlocal]'
cat /proc/sys/net/ipv4/ip_nonlocal_bind 2>/dev/null
echo '[vrrp]'
show "$2" 0 | head -n 2000
echo '[end]'
