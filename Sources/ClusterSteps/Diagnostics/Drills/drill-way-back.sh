# Defines `arm_way_back SECONDS`, which schedules the commands on standard input to end the fault without the admin machine.
#
# The commands run in a unit that starts from a timer and at boot. The unit retries until it succeeds, and then removes itself.
# Reads: drill_folder drill_unit
. Diagnostics/Drills/drill-state.sh
. Basics/file-writing.sh
write_way_back() {
    {
        echo 'set -e'
        cat
        echo 'systemctl stop rollbook-drill.timer || :'
        echo "rm -f ${drill_unit%/*}/*.wants/rollbook-drill.service $drill_unit.service $drill_unit.timer"
    } | replace "$drill_folder/heal" || return 1
    printf '%s\n' \
        '[Unit]' 'Description=Heals the fault of a Rollbook drill' StartLimitIntervalSec=0 \
        '[Service]' "ExecStart=/usr/bin/flock $drill_folder/lock /bin/sh $drill_folder/heal" Restart=on-failure RestartSec=1 \
        '[Install]' WantedBy=multi-user.target | replace "$drill_unit.service" 644 || return 1
    printf '%s\n' '[Timer]' "OnActiveSec=$1" AccuracySec=100ms | replace "$drill_unit.timer" 644
}
arm_way_back() {
    write_way_back "$1" || return 1
    systemctl enable -q rollbook-drill.service && sync "${drill_unit%/*}/multi-user.target.wants" &&
        systemctl restart rollbook-drill.timer && return 0
    sh "$drill_folder/heal"
    return 1
}
