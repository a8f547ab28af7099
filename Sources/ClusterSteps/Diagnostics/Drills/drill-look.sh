# Prints `armed` until the fault has healed.
. Diagnostics/Drills/drill-state.sh
lock_drill
[ ! -e "$drill_unit.timer" ] || echo armed
