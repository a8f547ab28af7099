# Adds rules to a running firewall, now and for the next boot. It removes none, and adding one twice changes nothing.
#
# $1 `ufw`, or for firewalld `zone`, `policy` or `source`; $2 the zone or the policy; then the rules, or the ranges.
# shellcheck disable=SC2086 # ufw's rules are split into words on purpose
. Basics/earlier-attempt.sh
way=$1
place=$2
shift 2
# This file survives an attempt that is interrupted after the reload, and disappears at a reboot, as these bindings do.
bound=/run/rollbook-firewalld-bindings
has_reloaded=no

quietly() {
    local said
    said=$("$@" 2>&1) || fail "$1: $(printf '%s\n' "$said" | tail -n 1)"
}
# Prints `INTERFACE ZONE`. A reload keeps only what is permanent, and what NetworkManager has bound.
bindings() {
    firewall-cmd --get-active-zones | awk '/^[^ ]/ { zone = $1 } $1 == "interfaces:" { for (i = 2; i <= NF; i++) print $i, zone }'
}
# A new policy needs a reload. The step has made sure that this changes no other rule.
create_policy() {
    firewall-cmd --permanent --info-policy="$place" >/dev/null 2>&1 || quietly firewall-cmd --permanent --new-policy="$place"
    quietly firewall-cmd --permanent --policy="$place" --add-ingress-zone=ANY
    quietly firewall-cmd --permanent --policy="$place" --add-egress-zone=ANY
    bindings >"$bound" || exit 1
    quietly firewall-cmd --reload
    has_reloaded=yes
}
restore_bindings() {
    [ -e "$bound" ] || return 0
    grep -vxF "$(bindings)" "$bound" | while read -r interface zone; do
        # If the interface got another zone after an earlier attempt, an operator chose that zone.
        if [ "$has_reloaded" = no ] && firewall-cmd --get-zone-of-interface="$interface" >/dev/null 2>&1; then continue; fi
        quietly firewall-cmd --zone="$zone" --change-interface="$interface"
    done || exit 1
    rm -f "$bound"
}

await_earlier_attempt firewall 300
if [ "$way" = ufw ]; then
    set -f
    for rule; do quietly ufw $rule; done
    exit 0
fi
if [ "$way" = policy ] && ! firewall-cmd --info-policy="$place" >/dev/null 2>&1; then create_policy; fi
restore_bindings
element=rich-rule
[ "$way" != source ] || { way=zone && element=source; }
for rule; do
    shift
    set -- "$@" "--add-$element=$rule"
done
# Later checks read the runtime rules, so those are added last.
quietly firewall-cmd --permanent "--$way=$place" "$@"
quietly firewall-cmd "--$way=$place" "$@"
