# Reboots two seconds after printing the boot id, so that the operation's record is complete first. $1 the folder of kubernetes.
. Access/Kubernetes/api-server-drain.sh
kubernetes=$1
command -v systemctl >/dev/null || { echo 'there is no systemctl' >&2; exit 1; }
sync
drain_api_server >/dev/null
cat /proc/sys/kernel/random/boot_id
setsid /bin/sh -c 'sleep 2; exec systemctl reboot' >/dev/null 2>&1 </dev/null &
