# Ends the fault early. If the fault has already ended, the unit no longer exists.
. Diagnostics/Drills/drill-state.sh
lock_drill
systemctl start rollbook-drill.service || :
