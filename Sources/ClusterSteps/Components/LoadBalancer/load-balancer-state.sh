# Read-only: the fact `host.load-balancer`, parsed by LoadBalancerState.
# shellcheck disable=SC2086 # lists are split into words on purpose
# shellcheck disable=SC2020 # several characters become the same one
. Basics/unit-states.sh
. Components/LoadBalancer/balancing-process.sh
. Components/LoadBalancer/balancer-includes.sh
. Components/LoadBalancer/nginx-routing.sh
. Components/LoadBalancer/program-processes.sh

export LC_ALL=C
{ read -r me </proc/sys/kernel/hostname; } 2>/dev/null || me=$(uname -n)
me=${me%%.*}
say() {
    local said
    echo "[$1]"
    said=$(timeout "$2" "$1" $3 2>&1 </dev/null)
    echo "$?"
    with_lines "$said" print_last_lines
}
print_last_lines() {
    [ $# -le 20 ] || shift $(($# - 20))
    prefixed '| ' "$@"
}
# LINE…: prints them without passwords; VRRP's is replaced with a digest.
without_passwords() {
    local line rest password braces digest
    for line; do
        case $line in
        *auth_pass[[:space:]]*)
            # The first word is the password, and of the rest only the braces count.
            rest=${line#*auth_pass}
            rest=${rest#"${rest%%[![:space:]]*}"}
            password=${rest%%[[:space:]]*}
            rest=${rest#"$password"}
            braces=
            while [ "$rest" != "${rest#*\}}" ]; do braces="$braces}"; rest=${rest#*\}}; done
            digest=$(printf %.8s "$password" | sha256sum)
            printf '%sauth_digest %.4s%s\n' "${line%%auth_pass*}" "$digest" "$braces"
            ;;
        *[Pp]ass*word* | *auth_pass*) ;;
        *) printf '%s\n' "$line" ;;
        esac
    done
}
print_vrrp() {
    local file
    for file; do
        echo "#file $file"
        with_lines "$(sed 's/\r//g; s/[#!].*//; s/^[[:space:]]*//; s/[[:space:]]*$//' "$file")" without_passwords
    done
}
print_nginx() {
    local file
    for file; do
        echo "#file $file"
        nginx_routing "$file"
    done
}
# WORD…: sets `config_id` to keepalived's option --config-id, unless it has a value already.
note_config_id() {
    while [ $# != 0 ] && [ -z "$config_id" ]; do
        case $1 in
        -i | --config-id) config_id=${2-} ;;
        --config-id=*) config_id=${1#*=} ;;
        -i*) config_id=${1#-i} ;;
        esac
        shift
    done
}
# WORD…: sets `files` to the values of HAProxy's option -f.
note_files() {
    files=
    while [ $# -gt 1 ]; do
        [ "$1" != -f ] || files=$files$root$2$eol
        shift
    done
}
echo '[processes]'; balancing
echo '[installed]'
for program in haproxy keepalived nginx; do command -v "$program" >/dev/null 2>&1 && echo "$program"; done
echo '[configured]'
[ -s "$1" ] && echo haproxy
[ -s "$2" ] && echo keepalived
[ -s "$3" ] && echo nginx
echo '[units]'; print_unit_states haproxy keepalived nginx
files=; root=
find_processes_of haproxy
# The host's own HAProxy is its load balancer also while it is down.
if is_on_disk enabled haproxy; then contained_processes=; fi
for process in ${own_processes:-$contained_processes}; do
    # One in a container has files of its own there. systemd gives services mounts of their own, too, but the same root.
    root=
    [ -d "$process/root/" ] && [ ! "$process/root/" -ef / ] && root=$process/root
    with_lines "$(tr '\0' '\n' <"$process/cmdline")" note_files
    for file in $files; do [ -e "$file" ] || files=; done
    [ -z "$files" ] || break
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
# The name that keepalived compares with `@NAME`: that of its option, else the host's.
config_id=
find_processes_of keepalived
for process in ${own_processes:-$contained_processes}; do
    with_lines "$(tr '\0' '\n' <"$process/cmdline")" note_config_id
done
printf '[layout-keepalived]\nid\t%s\n%s\n' "${config_id:-$me}" "$vrrp"
# Only the lines that HAProxyBackends reads: others have passwords.
heads='backend|cache|crt-store|defaults|fcgi-app|frontend|global|http-errors|listen|log-forward|mailers|peers|program|resolvers|ring|traces|userlist'
routing='bind|server|default-server|server-template|default_backend|use_backend|timeout'
echo '[backends]'
find_files "$proxy"
[ -z "$files_of_layout" ] || with_lines "$files_of_layout" grep -ahE "^[[:space:]]*($heads|$routing)([[:space:]]|\$)"
echo '[nginx-routing]'
find_files "$streams"
with_lines "$files_of_layout" print_nginx
echo '[nonlocal]'
print_file /proc/sys/net/ipv4/ip_nonlocal_bind
echo '[vrrp]'
find_files "$vrrp"
with_lines "$files_of_layout" print_vrrp
echo '[end]'
