# Read-only: the fact `host.security`, parsed by HostSecurity.
# shellcheck disable=SC2046,SC2086 # lists are split into words on purpose
. Basics/file-reading.sh
echo '[interface]'; ip -o address show 2>/dev/null | awk -v a="$1" '{ sub("/.*", "", $4); if ($4 == a) print $2 }'
echo '[firewalld]'
default=
state=
! command -v firewall-cmd >/dev/null || state=$(firewall-cmd --state 2>&1 | grep -xE 'running|failed')
[ -z "$state" ] || echo "$state"
if [ "$state" = running ]; then
    default=$(firewall-cmd --get-default-zone)
    zones=$(for zone in $(firewall-cmd --get-active-zones | awk '/^[^ ]/ { print $1 }') "$default"; do
        echo "$zone"; done | sort -u | while read -r zone; do firewall-cmd --zone="$zone" --list-all; done)
    printf '%s\n' "$zones"
fi
echo '[default]'; echo "$default"
echo '[policies]'
[ -z "$default" ] || policies=$(firewall-cmd --list-all-policies 2>/dev/null) && printf '%s\n' "$policies"
echo '[services]'
asked=' '
services() {
    local service told
    for service; do
        case $asked in *" $service "*) continue ;; esac
        asked="$asked$service "
        told=$(firewall-cmd --info-service="$service" 2>/dev/null)
        printf '%s\n' "$told"
        services $(printf '%s\n' "$told" | sed -n 's/^ *includes://p')
    done
}
if [ -n "$zones$policies" ]; then
    used=$(printf '%s\n' "$zones" "$policies" | sed -n -e 's/^ *services://p' -e 's/.*service name="\([^"]*\)".*/\1/p')
    services $(printf '%s\n' $used | grep -vxE 'ssh|cockpit|dhcpv6-client|mdns|samba-client|dns|dhcp|http|https|ntp')
fi
echo '[sets]'
[ -z "$zones$policies" ] || for set in $(printf '%s\n' "$zones" "$policies" | grep -oE 'ipset(:|=")[^ "]+' | sed 's/^ipset[:="]*//' | sort -u); do
    firewall-cmd --info-ipset="$set" 2>/dev/null
done
echo '[ufw]'
# `ufw enable` loads the rules without the unit, which stays inactive until the next boot.
has_ufw_rules() { systemctl is-active --quiet ufw || iptables -w 2 -S ufw-user-input >/dev/null; }
if [ -e /etc/ufw/ufw.conf ] && grep -qi '^ENABLED=yes' /etc/ufw/ufw.conf && has_ufw_rules 2>/dev/null; then
    echo running
    grep -h '^DEFAULT_INPUT_POLICY=' /etc/default/ufw
    sed -n 's/^### tuple ### //p' /etc/ufw/user.rules /etc/ufw/user6.rules 2>/dev/null
fi
echo '[nftables]'
if command -v nft >/dev/null && { [ ! -e /proc/modules ] || grep -q '^nf_tables ' /proc/modules; }; then
    # kube-proxy has several chains for each Service, and none of them has a hook.
    nft list chains 2>/dev/null | awk '$1 == "table" { print } $1 == "chain" { chain = $0 } /hook input/ { print chain; print }'
fi
echo '[iptables]'
if has_word /proc/net/ip_tables_names filter; then
    { iptables-legacy -S INPUT || iptables -S INPUT; } 2>/dev/null | grep '^-P'
fi
echo '[selinux]'; print_file /sys/fs/selinux/enforce
echo '[boot]'; [ ! -e /etc/selinux/config ] || sed -n 's/^SELINUX=//p' /etc/selinux/config
echo '[policy]'; [ -d /sys/fs/selinux/booleans ] && rpm -q container-selinux 2>/dev/null | grep '^container-selinux'
# Debian has no such package: its policy includes the module.
[ ! -d /sys/fs/selinux/booleans ] || ls -d /var/lib/selinux/*/active/modules/*/container 2>/dev/null
echo '[haproxy]'; [ -d /sys/fs/selinux/booleans ] && cut -d' ' -f1 /sys/fs/selinux/booleans/haproxy_connect_any 2>/dev/null && echo
echo '[apparmor]'; print_file /sys/module/apparmor/parameters/enabled
echo '[parser]'; command -v apparmor_parser
echo '[end]'
