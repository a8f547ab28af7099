# Read-only: the fact `host.firewalld-reload`, parsed by FirewalldReload. $1 is the policy that a reload would be for.
policy=$1
# [--permanent]: what firewalld hands to iptables as it is.
direct_rules() { for kind in rules passthroughs chains; do firewall-cmd "$@" --direct "--get-all-$kind"; done | grep .; }
# [--permanent]: a reload reads it from the file again.
default_zone() {
    [ $# -gt 0 ] || { firewall-cmd --get-default-zone; return; }
    named=$(sed -n 's/^ *DefaultZone *= *//p' /etc/firewalld/firewalld.conf 2>/dev/null | tail -n 1)
    echo "${named:-public}"
}
# Those of an operator's own files that firewalld has loaded; only they can differ, and only they can be in use.
own_services=$(for file in /etc/firewalld/services/*.xml; do
    name=$(basename "$file" .xml)
    if [ -e "$file" ] && firewall-cmd --info-service="$name" >/dev/null 2>&1; then echo "$name"; fi
done)
# [--permanent]: all that a reload replaces, as lines of `ZONE FIELD VALUE`, but for that policy.
all_rules() {
    {
        firewall-cmd "$@" --list-all-zones
        firewall-cmd "$@" --list-all-policies
        for set in $(firewall-cmd "$@" --get-ipsets); do firewall-cmd "$@" --info-ipset="$set"; done
        for service in $own_services; do firewall-cmd "$@" --info-service="$service"; done
        printf 'default\n zone: %s\n' "$(default_zone "$@")"
        echo direct
        direct_rules "$@" | sed 's/^/ rule /'
    } | awk -v new="$policy" '
        /^[^ \t]/ { name = $1; next }
        name == new { next }
        $1 == "rule" { $1 = $1; print name, $0; next }
        $1 ~ /^port=/ { print name, "forward-ports:", $1; next }
        { for (i = 2; i <= NF; i++) print name, $1, $i }'
}
iptables_rules() {
    for program in iptables-save ip6tables-save; do
        if command -v "$program" >/dev/null; then "$program" || return 1; fi
    done
}
echo '[policy]'
if firewall-cmd --info-policy="$policy" >/dev/null 2>&1; then echo running; fi
echo '[version]'; firewall-cmd --version
# Red Hat has brought this from firewalld 2 into its builds of 1.
if grep -qs may_skip_flush_direct_backends /usr/lib/python3*/*-packages/firewall/core/fw.py; then echo 'spares iptables'; fi
echo '[backend]'; sed -n 's/^FirewallBackend *= *//p' /etc/firewalld/firewalld.conf 2>/dev/null
echo '[direct]'; direct_rules
echo '[iptables]'
# No number if they cannot be listed: that is not the same as having no rules.
if saved=$(iptables_rules); then printf '%s\n' "$saved" | grep -c '^-A'; fi
# Compared here, because an address set may have many thousands of entries. The zones of interfaces are put back after the reload.
{
    all_rules | sed 's/^/r /'
    all_rules --permanent | sed 's/^/p /'
} | awk '
    { side = $1; sub(/^. /, ""); if ($2 == "target:") count[side]++; sides[$0] = sides[$0] side }
    END {
        print "[listed]"; if (count["r"] && count["p"]) print "both"
        print "[unsaved]"; for (rule in sides) if (sides[rule] !~ /p/ && rule !~ /^[^ ]* interfaces: /) print rule
        print "[unloaded]"; for (rule in sides) if (sides[rule] !~ /r/) print rule
    }'
echo '[end]'
