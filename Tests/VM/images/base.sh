# shellcheck shell=bash
# Debian 13 with sshd, the user ops, and what the container lab and Rollbook's restore tests need.

inputs() { sed -e 's/#.*//' "$HERE/../../.ci/lab-packages"; }

customise() {
    printf 'path-exclude=/usr/share/%s/*\n' man locale info | put /etc/dpkg/dpkg.cfg.d/small
    guest_apt update
    guest_apt install initramfs-tools zstd
    # A small initramfs is quick to load and to unpack.
    printf 'MODULES=list\nCOMPRESS=zstd\nCOMPRESSLEVEL=1\nRESUME=none\nFSTYPE=ext4\n' | put /etc/initramfs-tools/conf.d/vm
    printf '%s\n' virtio_pci virtio_blk | put /etc/initramfs-tools/modules
    echo 'LABEL=root / ext4 defaults 0 0' | put /etc/fstab
    # shellcheck disable=SC2046 # one word for each package
    guest_apt install linux-image-cloud-amd64 grub-common grub-pc-bin systemd-sysv dbus udev kmod e2fsprogs fdisk \
        openssh-server sudo ca-certificates netbase nftables iptables less bubblewrap age $(inputs)
    add_boot_loader
    add_network
    add_logins
    guest systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service \
        fstrim.timer getty.target serial-getty@.service systemd-networkd-wait-online.service systemd-firstboot.service
    printf '[Manager]\nDefaultTimeoutStartSec=600\nDefaultDeviceTimeoutSec=600\n' | put /etc/systemd/system.conf.d/slow.conf
}

# QEMU starts GRUB, at each reboot too, and GRUB reads the disk. Debian's kernel packages keep /vmlinuz on the newest kernel.
add_boot_loader() {
    put /boot/grub/grub.cfg <<'TEXT'
source /boot/grub/options.cfg
linux /vmlinuz root=/dev/vda rw console=ttyS0 quiet net.ifnames=0 mitigations=off no_timer_check tsc=reliable cryptomgr.notests $options
initrd /initrd.img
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
