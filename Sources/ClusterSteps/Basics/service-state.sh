# A unit file that systemd has not loaded yet is reported as `new`.
. Basics/time-limit.sh
limited 10 systemctl show -p LoadState -p ActiveState -p UnitFileState -- "$1"
case $1 in *.*) unit=$1 ;; *) unit=$1.service ;; esac
for d in /etc/systemd/system /usr/lib/systemd/system /lib/systemd/system; do
    [ ! -f "$d/$unit" ] || { echo OnDisk=yes; break; }
done
