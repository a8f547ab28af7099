# Prints `armed` until the fault has healed.
. Diagnostics/Drills/drill-state.sh
[ ! -e "$unit.timer" ] || echo armed
