# Read-only: the fact `host.firewalld-reload`, parsed by FirewalldReload. $1 is the policy that a reload would be for.
policy=$1
# [--permanent]: all that a reload replaces, as lines of `ZONE FIELD VALUE`, but for that policy and the zones of interfaces.
all_rules() {
    {
        firewall-cmd "$@" --list-all-zones
        firewall-cmd "$@" --list-all-policies
        for set in $(firewall-cmd "$@" --get-ipsets); do firewall-cmd "$@" --info-ipset="$set"; done
        echo direct
        firewall-cmd "$@" --direct --get-all-rules | sed 's/^/ rule /'
    } | awk -v new="$policy" '
        /^[^ \t]/ { name = $1; next }
        name == new || $1 == "interfaces:" { next }
        $1 == "rule" { $1 = $1; print name, $0; next }
        { for (i = 2; i <= NF; i++) print name, $1, $i }'
}
echo '[policy]'
! firewall-cmd --info-policy="$policy" >/dev/null 2>&1 || echo running
# Compared here, because an address set may have many thousands of entries.
{
    all_rules | sed 's/^/r /'
    all_rules --permanent | sed 's/^/p /'
} | awk '
    { side = $1; sub(/^. /, ""); count[side]++; sides[$0] = sides[$0] side }
    END {
        print "[listed]"; if (count["r"] && count["p"]) print "both"
        print "[unsaved]"; for (rule in sides) if (sides[rule] !~ /p/) print rule
        print "[unloaded]"; for (rule in sides) if (sides[rule] !~ /r/) print rule
    }'
echo '[end]'
