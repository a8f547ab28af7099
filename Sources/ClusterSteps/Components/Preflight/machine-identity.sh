# Read-only: the fact `host.machine`, parsed by MachineIdentity.
. Access/Kubernetes/kubelet-files.sh
echo '[hostname]'; uname -n
echo '[static]'; [ -r /etc/hostname ] && sed 's/#.*//; s/[[:space:]]//g; /^$/d' /etc/hostname | head -n 1
echo '[machine-id]'; cat /etc/machine-id 2>/dev/null
echo '[transient]'; grep ' /etc/machine-id ' /proc/self/mountinfo 2>/dev/null | grep -c ' - tmpfs '
echo '[container]'; systemd-detect-virt --container 2>/dev/null | grep -vx none
echo '[product]'; cat /sys/class/dmi/id/product_uuid 2>/dev/null
echo '[nics]'
for nic in /sys/class/net/*; do
    [ -e "$nic/device" ] || continue
    # The USB interface of a board's management controller (BMC) has the same address on all boards.
    case $(readlink -f "$nic/device") in */usb[0-9]*) continue ;; esac
    echo "${nic##*/} $(cat "$nic/address" 2>/dev/null)"
done
echo '[joined]'; [ -e /etc/kubernetes/kubelet.conf ] && echo yes
echo '[node]'
kubelet_flag hostname-override
echo '[end]'
