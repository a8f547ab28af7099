# Heals the fault before its time. The unit is gone if the fault has healed meanwhile.
. Diagnostics/Drills/drill-state.sh
systemctl start rollbook-drill.service || :
