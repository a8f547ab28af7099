# Lists the files to back up on a load balancer.
. Operations/Backup/collectable-files.sh
set_up_collection "$1" "$2" "$3"
haproxy=$4
keepalived=$5
nginx=$6

roots() {
    local p
    for p in "$haproxy" "$keepalived" "$nginx"; do [ ! -e "$p" ] || printf '%s\n' "t ${p%/*}" "c $p"; done
    units haproxy keepalived nginx; processes haproxy keepalived nginx
    with_lines "$(grep -ls ip_nonlocal_bind /etc/sysctl.conf /etc/sysctl.d/*.conf)" prefixed 't '
}
required=; [ -e "$nginx" ] || required=$haproxy
print_collectable_files "$(roots)" "$required"
