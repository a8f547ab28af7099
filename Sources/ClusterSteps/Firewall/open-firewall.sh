# Adds rules to a running firewall, now and for the next boot. It removes none, and adding one twice changes nothing.
#
# $1 `ufw`, or for firewalld `zone`, `policy` or `source`; $2 the zone or the policy; then the rules, or the ranges.
# shellcheck disable=SC2086 # ufw's rules are split into words on purpose
. General/shell-basics.sh
way=$1
place=$2
shift 2

quietly() { said=$("$@" 2>&1) || fail "$1: $(printf '%s\n' "$said" | tail -n 1)"; }
# [--permanent]: all that a reload replaces, as lines of `ZONE FIELD VALUE`, but for the new policy and the zones of interfaces.
all_rules() {
    {
        firewall-cmd "$@" --list-all-zones
        firewall-cmd "$@" --list-all-policies
        for set in $(firewall-cmd "$@" --get-ipsets); do firewall-cmd "$@" --info-ipset="$set"; done
        echo direct
        firewall-cmd "$@" --direct --get-all-rules | sed 's/^/ rule /'
    } | awk -v new="$place" '
        /^[^ \t]/ { name = $1; next }
        name == new || $1 == "interfaces:" { next }
        $1 == "rule" { print name, $0; next }
        { for (i = 2; i <= NF; i++) print name, $1, $i }' | sort
}
# Prints `INTERFACE ZONE`. A reload keeps only what is permanent, and what NetworkManager has bound.
bindings() {
    firewall-cmd --get-active-zones | awk '/^[^ ]/ { zone = $1 } $1 == "interfaces:" { for (i = 2; i <= NF; i++) print $i, zone }'
}
# A new policy needs a reload. That drops every rule that is not permanent, and one of those may be what lets SSH in.
create_policy() {
    running=$(all_rules)
    # Every zone has a target, and two listings that failed would be equal.
    [ -n "$running" ] || fail 'firewalld does not list its rules: firewall-cmd --list-all-zones'
    [ "$running" = "$(all_rules --permanent)" ] ||
        fail 'the rules that firewalld runs with are not its permanent ones: firewall-cmd --runtime-to-permanent, or --reload'
    firewall-cmd --permanent --info-policy="$place" >/dev/null 2>&1 || quietly firewall-cmd --permanent --new-policy="$place"
    quietly firewall-cmd --permanent --policy="$place" --add-ingress-zone=ANY
    quietly firewall-cmd --permanent --policy="$place" --add-egress-zone=ANY
    bound=$(bindings)
    quietly firewall-cmd --reload
    printf '%s\n' "$bound" | grep -vxF "$(bindings)" | while read -r interface zone; do
        quietly firewall-cmd --zone="$zone" --change-interface="$interface"
    done || exit 1
}
# ufw replaces a rule that differs only in its action. The plan has looked for such rules about what comes in.
require_no_denied_route() {
    case $1 in route*) ;; *) return 0 ;; esac
    denied=$(grep -hsE '^### tuple ### route:(deny|reject)' /etc/ufw/user.rules /etc/ufw/user6.rules | grep -F " ${1##* } ")
    [ -z "$denied" ] || fail "a rule of ufw denies forwarding for ${1##* }: ufw status numbered"
}

if [ "$way" = ufw ]; then
    set -f
    for rule; do require_no_denied_route "$rule"; done
    for rule; do quietly ufw $rule; done
    exit 0
fi
if [ "$way" = policy ] && ! firewall-cmd --info-policy="$place" >/dev/null 2>&1; then create_policy; fi
element=rich-rule
[ "$way" != source ] || { way=zone && element=source; }
for rule; do
    shift
    set -- "$@" "--add-$element=$rule"
done
# What is read afterwards are the running rules, so those come last.
quietly firewall-cmd --permanent "--$way=$place" "$@"
quietly firewall-cmd "--$way=$place" "$@"
