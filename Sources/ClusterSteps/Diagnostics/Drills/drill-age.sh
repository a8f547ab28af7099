# Prints the seconds since the drill $1 started its fault, if it has.
. Diagnostics/Drills/drill-state.sh
[ "$drill" != "$1" ] || echo $(($(date +%s) - since))
