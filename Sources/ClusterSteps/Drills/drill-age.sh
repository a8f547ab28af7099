# Prints the seconds since the drill $1 started its fault, if it has.
. Drills/drill-state.sh
[ "$drill" != "$1" ] || echo $(($(date +%s) - since))
