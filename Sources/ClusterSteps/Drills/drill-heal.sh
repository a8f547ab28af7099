# Heals the fault before its time. The unit is gone if the fault has healed meanwhile.
. Drills/drill-state.sh
systemctl start rollbook-drill.service || :
