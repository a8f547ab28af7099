# Goes down two seconds after it has told the boot id, so that the record of the operation is whole before.
command -v systemctl >/dev/null || { echo 'there is no systemctl' >&2; exit 1; }
cat /proc/sys/kernel/random/boot_id; sync
setsid /bin/sh -c 'sleep 2; exec systemctl reboot' >/dev/null 2>&1 </dev/null &
