# Read-only: the fact `host.firewalld-reload`, parsed by FirewalldReload. $1 is the policy that a reload would be for.
policy=$1
# PROGRAM: what firewalld hands to iptables as it is.
direct_rules() { for kind in rules passthroughs chains; do "$1" --direct "--get-all-$kind"; done | grep .; }
# The operator's own service files that firewalld has loaded; only they can differ, and only they can be in use.
own_services=$(for file in /etc/firewalld/services/*.xml; do
    name=$(basename "$file" .xml)
    if [ -e "$file" ] && firewall-cmd --info-service="$name" >/dev/null 2>&1; then echo "$name"; fi
done)
# PROGRAM: all that a reload replaces, as lines of `ZONE FIELD VALUE`, except for that policy.
all_rules() {
    {
        "$1" --list-all-zones
        "$1" --list-all-policies
        for set in $("$1" --get-ipsets); do "$1" --info-ipset="$set"; done
        for service in $own_services; do "$1" --info-service="$service"; done
        printf 'default\n zone: %s\n' "$("$1" --get-default-zone)"
        echo direct
        direct_rules "$1" | sed 's/^/ rule /'
    } | awk -v new="$policy" '
        /^[^ \t]/ { name = $1; next }
        name == new { next }
        $1 == "rule" { $1 = $1; print name, $0; next }
        $1 ~ /^port=/ { print name, "forward-ports:", $1; next }
        { for (i = 2; i <= NF; i++) print name, $1, $i }'
}
iptables_rules() {
    local program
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
echo '[direct]'; direct_rules firewall-cmd
echo '[iptables]'
# No number if they cannot be listed: that is not the same as having no rules.
if saved=$(iptables_rules); then printf '%s\n' "$saved" | grep -c '^-A'; fi
# Compared here, because an address set may have many thousands of entries. The zones of interfaces are put back after the reload.
{
    all_rules firewall-cmd | sed 's/^/r /'
    # It reads the files, as a reload does. `firewall-cmd --permanent` may not have noticed that one was edited.
    all_rules firewall-offline-cmd | sed 's/^/p /'
} | awk '
    { side = $1; sub(/^. /, ""); if ($2 == "target:") count[side]++; sides[$0] = sides[$0] side }
    END {
        print "[listed]"; if (count["r"] && count["p"]) print "both"
        print "[unsaved]"; for (rule in sides) if (sides[rule] !~ /p/ && rule !~ /^[^ ]* interfaces: /) print rule
        print "[unloaded]"; for (rule in sides) if (sides[rule] !~ /r/) print rule
    }'
echo '[end]'
