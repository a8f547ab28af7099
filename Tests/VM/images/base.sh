# shellcheck shell=bash
# Debian 13 with sshd, the user ops, and what the container lab and Rollbook's restore tests need.

inputs() { sed -e 's/#.*//' "$HERE/../../.ci/lab-packages"; }

customise() {
    local name
    printf 'path-exclude=/usr/share/%s/*\n' man locale info | put /etc/dpkg/dpkg.cfg.d/small
    guest_apt update
    echo '/dev/nvme0n1 / ext4 defaults 0 0' | put /etc/fstab
    # The kernel's package wants a maker of initramfs; the usual one would take minutes when a test installs a kernel.
    guest_apt install tiny-initramfs
    # shellcheck disable=SC2046 # one word for each package
    guest_apt install linux-image-cloud-amd64 grub-common grub-pc-bin systemd-sysv dbus udev kmod e2fsprogs fdisk \
        openssh-server sudo ca-certificates netbase nftables iptables less bubblewrap age zstd $(inputs)
    add_boot_loader
    add_network
    add_logins
    # None of these has anything to do here, and each costs seconds of every boot.
    guest systemctl mask grub-common.service modprobe@.service systemd-logind.service systemd-pstore.service ldconfig.service \
        sys-{kernel-{config,debug,tracing},fs-fuse-connections}.mount dev-hugepages.mount systemd-hwdb-update.service \
        systemd-journal-catalog-update.service systemd-network-generator.service systemd-sysusers.service \
        apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service \
        fstrim.timer getty.target serial-getty@.service systemd-networkd-wait-online.service systemd-firstboot.service
    mkdir -p "$ROOT/etc/systemd/system-generators"
    for name in debug getty hibernate-resume import run ssh system-update sysv tpm2; do
        ln -s /dev/null "$ROOT/etc/systemd/system-generators/systemd-$name-generator"
    done
    printf '[Manager]\nDefaultTimeoutStartSec=600\nDefaultDeviceTimeoutSec=600\n' | put /etc/systemd/system.conf.d/slow.conf
}

# QEMU starts GRUB, at each reboot too, and GRUB reads the disk. Debian's kernel packages keep /vmlinuz on the newest kernel.
# The disk is NVMe, whose driver is built in, so no initramfs has to be loaded.
add_boot_loader() {
    put /boot/grub/grub.cfg <<'TEXT'
source /boot/grub/options.cfg
linux /vmlinuz root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet net.ifnames=0 \
    nvme_core.io_timeout=600 mitigations=off no_timer_check tsc=reliable cryptomgr.notests $options
boot
TEXT
    echo 'set options=""' | put /boot/grub/options.cfg
    guest grub-mkimage -O i386-pc -p '(hd0)/boot/grub' -o /boot/grub/core.img biosdisk ext2 normal linux boot configfile
    cp "$ROOT/boot/grub/core.img" "$IMAGE/grub"
}

add_network() {
    echo vm | put /etc/hostname
    put /etc/systemd/network/eth0.network <<'TEXT'
[Match]
Name=eth0
[Network]
Address=10.0.2.15/24
Gateway=10.0.2.2
IPv6AcceptRA=no
TEXT
    guest systemctl enable systemd-networkd
}

add_logins() {
    guest useradd --create-home --shell /bin/bash ops
    echo 'ops ALL=(ALL) NOPASSWD: ALL' | put /etc/sudoers.d/ops 440
    ssh-keygen -q -t ed25519 -N '' -C rollbook-vm -f "$IMAGE/id_ed25519"
    put /root/.ssh/authorized_keys <"$IMAGE/id_ed25519.pub"
    put /home/ops/.ssh/authorized_keys <"$IMAGE/id_ed25519.pub"
    guest chown -R ops: /home/ops
    cp "$ROOT/etc/ssh/ssh_host_ed25519_key.pub" "$IMAGE/host_key.pub"
    echo 'HostKey /etc/ssh/ssh_host_ed25519_key' | put /etc/ssh/sshd_config.d/vm.conf
}
