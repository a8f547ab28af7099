# Read-only: the fact `host.reboot-need`, parsed by RebootNeed.
echo '[reasons]'
[ ! -e /run/reboot-required ] || echo '/run/reboot-required exists'
find /boot -maxdepth 1 -name 'vmlinuz-*' -newerct "@$(sed -n 's/^btime //p' /proc/stat)" -printf '%f is new\n' 2>/dev/null
! timeout 40 dnf -C needs-restarting -r 2>/dev/null | grep -q 'Reboot is required' || echo 'dnf asks for it'
echo '[end]'
