# Reads the states of several units from one answer of systemd.
#
#   print_unit_states NAME…    prints `NAME ACTIVE ENABLED` for each, as `UnitState` reads it
#   next_unit NAME             takes the first unit off `shown_units`, the output of `systemctl show -p "$state_properties"`. Sets
#                              `unit_state` to its line, and fails if there is no such unit
# shellcheck disable=SC2154 # lines.sh sets `eol` and `picked`
. Basics/file-reading.sh
. Basics/lines.sh
state_properties=LoadState,ActiveState,UnitFileState

next_unit() {
    # systemd answers in the order of the names, with an empty line between two units.
    shown_unit=${shown_units%%"$eol$eol"*}
    shown_units=${shown_units#"$shown_unit"}
    shown_units=${shown_units#"$eol$eol"}
    pick "$shown_unit" ActiveState=
    unit_state="$1 ${picked:-none}"
    pick "$shown_unit" LoadState=
    [ "${picked:-not-found}" != not-found ] || { unit_state="$unit_state none"; return 1; }
    pick "$shown_unit" UnitFileState=
    # systemd caches this state until a reload, and has none for a SysV init script. is-enabled reads the disk.
    if [ "$picked" != enabled ] || ! any_exists /etc/systemd/system/*.wants/"$1.service"; then
        picked=$(systemctl is-enabled "$1" 2>/dev/null)
    fi
    unit_state="$unit_state ${picked:-none}"
}
print_unit_states() {
    shown_units=$(systemctl show -p "$state_properties" "$@" 2>/dev/null)
    for unit_name; do
        next_unit "$unit_name" || :
        printf '%s\n' "$unit_state"
    done
}
