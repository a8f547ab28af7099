# Reads the states of several units from one answer of systemd.
#
#   print_unit_states NAME…    prints `NAME ACTIVE ENABLED` for each, as `UnitState` reads it
#   next_unit NAME             takes the first unit off `shown_units`, the output of `systemctl show -p "$state_properties"`. Sets
#                              `unit_state` to its line, and fails if there is no such unit
# Sets: picked shown_unit shown_units state_properties unit_state
. Basics/file-reading.sh
. Basics/lines.sh
state_properties=LoadState,ActiveState,UnitFileState

# STATE NAME: whether the links agree with that state. systemd caches it until a reload, and has none for a SysV init script.
is_on_disk() {
    local folder
    case $1 in
    enabled) any_exists /etc/systemd/system/*.wants/"$2.service" ;;
    disabled)
        for folder in /etc/systemd/system/ /etc/systemd/system/* /run/systemd/system/ /run/systemd/system/*; do
            [ ! -L "$folder/$2.service" ] || return 1
        done ;;
    *) return 1 ;;
    esac
}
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
    is_on_disk "$picked" "$1" || picked=$(systemctl is-enabled "$1" 2>/dev/null)
    unit_state="$unit_state ${picked:-none}"
}
print_unit_states() {
    local shown_units name
    shown_units=$(systemctl show -p "$state_properties" "$@" 2>/dev/null)
    for name; do
        next_unit "$name" || :
        printf '%s\n' "$unit_state"
    done
}
