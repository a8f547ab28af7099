# Keeps the API's name $1 in /etc/hosts. $2 is its address; if that is empty, no entry is added there.
#
# With `manage_etc_hosts: true`, cloud-init rewrites that file from a template at every boot.
# Source: its module cc_update_etc_hosts.
. Basics/shell-basics.sh
name=$1
# FILE: prints the address.
entry_in() { awk -v name="$name" '{ sub(/#.*/, ""); for (i = 2; i <= NF; i++) if (tolower($i) == tolower(name)) { print $1; exit } }' "$1"; }
# ADDRESS FILE: appends to the file, because /etc/hosts may be a mount point.
add_entry() {
    local found
    found=$(entry_in "$2")
    [ "$found" != "$1" ] || return 0
    [ -z "$found" ] || fail "$2 has $name as $found, not $1: delete that line"
    printf '\n%s %s\n' "$1" "$name" >>"$2" && sync "$2" || exit 1
}

[ -z "$2" ] || add_entry "$2" "/etc/hosts"
address=$(entry_in "/etc/hosts")
[ -n "$address" ] || exit 0
for template in "/etc/cloud/templates"/hosts.*.tmpl; do
    [ ! -f "$template" ] || add_entry "$address" "$template"
done
