# shellcheck shell=bash
# A host with swap of several kinds, and with the packages that make swap or set sysctls. The tests turn these on.

customise() {
    guest_apt install systemd-zram-generator zram-tools ufw
    guest systemctl disable zramswap
    # ufw is off until a test turns it on, and must then let that test in.
    sed -i 's/^DEFAULT_INPUT_POLICY=.*/DEFAULT_INPUT_POLICY="ACCEPT"/; s/^IPV6=.*/IPV6=no/' "$ROOT/etc/default/ufw"
    head -c 16M /dev/urandom | put /swapfile 600
    head -c 16M /dev/urandom | put /var/swap 600
    guest mkswap /swapfile
    guest mkswap /var/swap
    printf '[zram0]\nzram-size = 32\n' | put /etc/systemd/zram-generator.conf
    printf '%s none swap sw 0 0\n' /swapfile LABEL=swap >>"$ROOT/etc/fstab"
    printf '[Swap]\nWhat=/var/swap\n[Install]\nWantedBy=swap.target\n' | put /etc/systemd/system/var-swap.swap
    guest systemctl enable var-swap.swap
    echo 'start=2048, size=65536, type=swap' | chroot "$ROOT" sh -c 'truncate --size 34M /disk; sfdisk --label gpt /disk'
    truncate --size 32M "$IMAGE/partition"
    mkswap --label swap "$IMAGE/partition"
    dd if="$IMAGE/partition" of="$ROOT/disk" bs=1M seek=1 conv=notrunc
    mv "$ROOT/disk" "$IMAGE/swap.raw"
    rm "$IMAGE/partition"
}
