# Prints `armed` until the fault has healed.
. Drills/drill-state.sh
[ ! -e "$unit.timer" ] || echo armed
