# Reboots two seconds after printing the boot id, so that the operation's record is complete first. $1 the folder of kubernetes.
. Components/Etcd/installed-etcd.sh
. Access/Kubernetes/api-server-drain.sh
. Components/Etcd/installed-etcd-drain.sh
kubernetes=$1
command -v systemctl >/dev/null || { echo 'there is no systemctl' >&2; exit 1; }

# The drain of etcd lasts only a few seconds, so it comes last.
drain_etcd_later() {
    # A kubelet with graceful node shutdown delays the stop until the drain is over, and the clients would have waited in vain.
    if timeout 2 systemd-inhibit --list | grep -q kubelet; then return 0; fi
    find_etcd_installation "$kubernetes"
    sleep 2
    drain_installed_etcd
}

sync
drain_api_server >/dev/null
cat /proc/sys/kernel/random/boot_id
# `cat` waits for the end of the drain. The reboot also follows a drain that fails, hangs or is killed.
{
    drain_etcd_later | setsid /bin/sh -c 'sleep 2; timeout 10 cat; exec systemctl reboot' &
} >/dev/null 2>&1 </dev/null
