# Prints what shows whether the host has rebooted.
cat /proc/sys/kernel/random/boot_id; timeout 10 systemctl is-system-running || :
