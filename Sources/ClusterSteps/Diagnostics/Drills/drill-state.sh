# Shared by the scripts of a drill's fault. Takes the same lock as the unit that ends the fault.
#
# Sets `drill` and `since` to the last drill that started its fault on this host.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
folder=/var/lib/rollbook-host/drill
unit=/etc/systemd/system/rollbook-drill
mkdir -p "$folder" && exec 9>"$folder/lock" && flock -w 60 9 || exit 1
drill=
{ read -r drill since <"$folder/started"; } 2>/dev/null
