# Reboots two seconds after printing the boot id, so that the operation's record is complete first.
command -v systemctl >/dev/null || { echo 'there is no systemctl' >&2; exit 1; }
cat /proc/sys/kernel/random/boot_id; sync
setsid /bin/sh -c 'sleep 2; exec systemctl reboot' >/dev/null 2>&1 </dev/null &
