# shellcheck shell=bash
# A host with SELinux enforcing Debian's policy, swap, and containerd as it is packaged.

customise() {
    guest_apt install selinux-policy-default policycoreutils selinux-utils containerd runc
    sed -i 's/^SELINUX=.*/SELINUX=enforcing/' "$ROOT/etc/selinux/config"
    echo 'set options="security=selinux"' | put /boot/grub/options.cfg
    head -c 16M /dev/urandom | put /var/swap 600
    guest mkswap /var/swap
    echo '/var/swap none swap sw 0 0' >>"$ROOT/etc/fstab"
}

# Last of all, so that no file is left without a label.
finish() {
    rm -f "$ROOT/.autorelabel"
    umount "$ROOT/proc"
    guest setfiles -m -F /etc/selinux/default/contexts/files/file_contexts /
    mount -t proc proc "$ROOT/proc"
}
