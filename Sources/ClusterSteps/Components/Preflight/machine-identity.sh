# Read-only: the fact `host.machine`, parsed by MachineIdentity.
. Access/Kubernetes/kubelet-files.sh
. Basics/file-reading.sh
read_kubelet
print_first_word() {
    local word
    while read -r word || [ -n "$word" ]; do
        word=${word%%[[:space:]#]*}
        [ -z "$word" ] || { printf '%s\n' "$word"; return; }
    done
}
echo '[hostname]'; uname -n
echo '[static]'; [ ! -r /etc/hostname ] || print_first_word </etc/hostname
echo '[machine-id]'; print_file /etc/machine-id
echo '[transient]'; grep -cs ' /etc/machine-id .* - tmpfs ' /proc/self/mountinfo
echo '[container]'; container=$(systemd-detect-virt --container 2>/dev/null) && echo "$container"
echo '[product]'; print_file /sys/class/dmi/id/product_uuid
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
