# Prints the seconds since the drill $1 started its fault, if it has.
. Diagnostics/Drills/drill-state.sh
lock_drill
[ "$last_drill" != "$1" ] || echo $(($(date +%s) - drill_start))
