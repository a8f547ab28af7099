# Defines `lock_drill`, with which each script of a drill's fault begins. It takes the same lock as the unit that ends the fault.
#
# `last_drill` and `drill_start` are those of the last drill that started its fault on this host.
# Sets: drill_folder drill_start drill_unit last_drill
drill_folder=/var/lib/rollbook-host/drill
drill_unit=/etc/systemd/system/rollbook-drill
lock_drill() {
    mkdir -p "$drill_folder" && exec 9>"$drill_folder/lock" && flock -w 60 9 || exit 1
    last_drill=
    { read -r last_drill drill_start <"$drill_folder/started"; } 2>/dev/null
}
