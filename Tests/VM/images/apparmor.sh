# shellcheck shell=bash
# An admin machine without etcd, with the AppArmor profile for bubblewrap that Ubuntu turns on.

customise() {
    guest_apt install apparmor apparmor-profiles
    # The profiles of other programs would only be compiled at each boot.
    find "$ROOT/etc/apparmor.d" -maxdepth 1 -type f -delete
    cp "$ROOT/usr/share/apparmor/extra-profiles/bwrap-userns-restrict" "$ROOT/etc/apparmor.d"
}
