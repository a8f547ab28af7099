# shellcheck shell=bash
# A Debian 13 with AppArmor on which `lab prepare` has run, so its hosts are Debian 13 too, as for anybody who has that.
# The releases are those that `lab prepare` has fetched on this machine.

readonly LAB_CACHE_HERE=${ROLLBOOK_LAB_CACHE:-/var/cache/rollbook-lab}

# A root's name is a digest of all that goes into it.
inputs() { find "$LAB_CACHE_HERE" -maxdepth 1 -name 'root-*' -printf '%f\n' | sort; }

customise() {
    local inside=$ROOT/var/cache/rollbook-lab
    guest_apt install apparmor
    printf 'Types: deb\nURIs: %s\nSuites: %s\nComponents: main\n' "$(apt_source uri)" "$SUITE" |
        put /etc/apt/sources.list.d/debian.sources
    mkdir -p "$inside/debs"
    cp -aL "${ROLLBOOK_LAB_KUBERNETES:-$LAB_CACHE_HERE/releases}" "$inside/releases"
    cp -an "$LAB_CACHE_HERE"/releases/{etcd,coredns}-v* "$inside/releases" 2>/dev/null || true
    # The digest has the times of these files, and mke2fs drops fractions of seconds.
    find "$inside/releases" -type f -exec touch --date=@0 {} +
    # The lab makes mount namespaces, for which its / must be a mount point.
    # shellcheck disable=SC2016 # expanded by the inner shell
    unshare --mount sh -ec '
        mount --rbind "$0" "$0"
        mount --bind "$1" "$0/mnt"
        mount --bind "$2" "$0/var/cache/rollbook-lab/debs"
        exec env -i PATH=/usr/sbin:/usr/bin HOME=/root ${http_proxy:+"http_proxy=$http_proxy"} chroot "$0" /mnt/lab prepare' \
        "$ROOT" "$HERE/../Lab" "$CACHE/debs"
}
