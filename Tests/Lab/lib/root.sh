# shellcheck shell=bash
# The cached root file system: debootstrap once (the base); then Kubernetes' packages and images in a copy made of links. That root is
# shared read-only by all hosts. Both are built under a temporary name and renamed when complete, so an interrupted build is never half used.

root_packages() { sed -e 's/#.*//' -e '/^[[:space:]]*$/d' "$LAB_HOME/packages/root"; }

base_key() { # what the base depends on: the list, the code that builds it, suite and architecture
    {
        root_packages
        cat "$LAB_HOME/lib/root.sh"
        printf '%s %s\n' "$(apt_source suite)" "$(dpkg --print-architecture)"
    } | sha256sum | cut -c1-12
}

base_path() { printf '%s/base-%s\n' "$LAB_CACHE" "$(base_key)"; }

root_path() { printf '%s/root-%s-%s\n' "$LAB_CACHE" "$(base_key)" "$(package_sources | sha256sum | cut -c1-8)"; }

# Mirror, suite and keyring as this machine's apt has them: the first deb822 stanza that is no update or security suite.
apt_source() { # uri | suite | keyring
    local file value
    for file in /etc/apt/sources.list.d/*.sources; do
        [[ -e $file ]] || continue
        value=$(awk -v want="$1" 'BEGIN { RS = ""; FS = "\n" }
            {
                uri = suite = keyring = ""; disabled = 0; deb = 0
                for (i = 1; i <= NF; i++) {
                    split($i, word, /[ \t]+/)
                    if (word[1] == "Types:" && $i ~ /[ \t]deb([ \t]|$)/) deb = 1
                    if (word[1] == "URIs:") uri = word[2]
                    if (word[1] == "Suites:") suite = word[2]
                    if (word[1] == "Signed-By:") keyring = word[2]
                    if (word[1] == "Enabled:" && word[2] == "no") disabled = 1
                }
                if (deb && !disabled && uri != "" && suite !~ /-/ && uri !~ /security/) {
                    print want == "uri" ? uri : want == "suite" ? suite : keyring
                    exit
                }
            }' "$file")
        [[ -z $value ]] || break
    done
    if [[ -z ${value-} && $1 == keyring ]]; then value=/usr/share/keyrings/debian-archive-keyring.gpg; fi
    [[ -n ${value-} ]] || fail "no Debian mirror found in this machine's apt configuration" \
        "/etc/apt/sources.list.d/*.sources ($1)" "add a deb822 source with Types: deb, URIs: and Suites:"
    printf '%s\n' "$value"
}

ensure_root() {
    local root
    root=$(root_path)
    [[ ! -d $root ]] || return 0
    mkdir -p "$LAB_CACHE/debs"
    discard_tree "$LAB_CACHE"/*.building
    ensure_base
    phase "Kubernetes' packages and images" make_root "$root.building"
    sync -f "$root.building"
    mv -T "$root.building" "$root"
    discard_old_roots "$root"
}

# Nothing writes into a file of the copy, which would be one of the base: dpkg and apt replace files, what they append to is made anew.
make_root() { # TARGET
    cp -al "$(base_path)" "$1"
    rm -f "$1"/var/log/{dpkg.log,apt/*.log,apt/*.log.xz,alternatives.log}
    add_kubernetes_packages "$1"
}

ensure_base() {
    local base building
    base=$(base_path)
    [[ ! -d $base ]] || return 0
    building=$base.building
    phase "debootstrap of the root (log: $LAB_CACHE/build.log)" bootstrap_root "$building" "$(apt_source suite)"
    phase "lab user and services" customise_root "$building"
    sync -f "$building"
    mv -T "$building" "$base"
}

discard_old_roots() { # CURRENT: those of earlier versions that no host stands on, and their bases
    local old
    for old in "$LAB_CACHE"/*base-*; do [[ $old == "$(base_path)" ]] || discard_tree "$old"; done
    for old in "$LAB_CACHE"/*root-*; do
        [[ $old != "$1" && $old != "$(cat "$LAB_STATE/lower" 2>/dev/null || true)" ]] || continue
        ! grep -q "lowerdir=$old," /proc/mounts || continue
        discard_tree "$old"
    done
}

# debootstrap mounts /proc and /sys in its target; in a mount and process namespace of its own nothing of that outlives it.
in_namespace() { unshare --mount --pid --fork --kill-child --mount-proc --propagation private -- "$@"; }

bootstrap_root() { # TARGET SUITE
    local include proxy=""
    include=$(root_packages | paste -sd,)
    eval "$(apt-config shell proxy Acquire::http::Proxy)"
    [[ -z $proxy ]] || export http_proxy=$proxy
    DPKG_FORCE=unsafe-io in_namespace debootstrap --variant=minbase --include="$include" --cache-dir="$LAB_CACHE/debs" \
        --keyring="$(apt_source keyring)" "$2" "$1" "$(apt_source uri)" \
        >"$LAB_CACHE/build.log" 2>&1 </dev/null ||
        fail "debootstrap failed: $(tail -n1 "$LAB_CACHE/build.log")" "$LAB_CACHE/build.log" "lab up"
}

# A private apt root, so that the machine's own apt state is neither used nor changed.
# apt checks the suite's signature and the hashes.
download_debian_packages() { # SUITE DIRECTORY PACKAGE…
    local apt=$LAB_CACHE/apt option=()
    rm -rf "$apt"
    mkdir -p "$apt"/etc/apt/{sources.list.d,preferences.d,apt.conf.d,trusted.gpg.d} \
        "$apt"/var/lib/{dpkg,apt/lists/partial} "$apt/var/cache/apt/archives/partial" "$2"
    : >"$apt/var/lib/dpkg/status"
    printf 'deb [signed-by=%s] %s %s main\n' "$(apt_source keyring)" "$(apt_source uri)" "$1" \
        >"$apt/etc/apt/sources.list"
    option=(-qq -o "Dir=$apt" -o "Dir::State::status=$apt/var/lib/dpkg/status" -o APT::Sandbox::User=root
        -o APT::Update::Error-Mode=any -o Acquire::AllowInsecureRepositories=false -o APT::Get::AllowUnauthenticated=false)
    {
        with_deadline apt-get "${option[@]}" update &&
            (cd "$2" && with_deadline apt-get "${option[@]}" download "${@:3}")
    } >>"$LAB_CACHE/build.log" 2>&1 ||
        fail "packages of Debian's suite $1 could not be fetched: $(tail -n1 "$LAB_CACHE/build.log")" \
            "$LAB_CACHE/build.log" "check this machine's apt mirror, then repeat the command"
    rm -rf "$apt"
}

unpack_debian_packages() { # SUITE DIRECTORY PACKAGE…
    local deb
    download_debian_packages "$@"
    for deb in "$2"/*.deb; do dpkg-deb -x "$deb" "$2" && rm "$deb"; done
}

customise_root() { # TARGET
    local root=$1
    chroot "$root" useradd --create-home --shell /bin/bash "$LAB_USER"
    printf '%s ALL=(ALL) NOPASSWD: ALL\n' "$LAB_USER" >"$root/etc/sudoers.d/$LAB_USER"
    chmod 0440 "$root/etc/sudoers.d/$LAB_USER"
    rm -f "$root"/etc/ssh/ssh_host_* "$root/etc/machine-id" "$root/var/lib/dbus/machine-id" "$root/etc/hostname"
    rm -rf "$root"/var/cache/apt/archives/*.deb "$root"/var/lib/apt/lists/* "$root"/usr/share/{doc,man,locale}
    mkdir -p "$root/var/log/journal"
    systemctl --root="$root" disable haproxy keepalived nftables ssh containerd >/dev/null 2>&1
    # None of these has anything to do in such a host; each costs boot time.
    systemctl --root="$root" mask \
        apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service fstrim.timer \
        console-getty.service container-getty@.service getty@.service getty.target serial-getty@.service \
        systemd-networkd.service systemd-networkd-wait-online.service systemd-network-generator.service \
        systemd-udevd.service systemd-udev-trigger.service systemd-random-seed.service systemd-update-utmp.service \
        systemd-update-utmp-runlevel.service systemd-hwdb-update.service systemd-pcrphase.service systemd-firstboot.service \
        systemd-machine-id-commit.service systemd-remount-fs.service ldconfig.service \
        sys-kernel-debug.mount sys-kernel-tracing.mount dev-hugepages.mount dev-mqueue.mount \
        sys-kernel-config.mount sys-fs-fuse-connections.mount modprobe@.service >/dev/null 2>&1
}

# Deletes directories of the lab, never anything that is mounted in them.
discard_tree() { # DIR…
    local dir mount
    for dir in "$@"; do
        [[ -e $dir ]] || continue
        while read -r mount; do umount -l "$mount"; done < <(mounts_under "$dir")
        [[ -z $(mounts_under "$dir") ]] || fail "mounts are left below a directory to delete" "$dir" "lab down"
        rm -rf --one-file-system "$dir"
    done
}

mounts_under() { # DIR: mount points in it, the innermost first
    awk -v dir="${1%/}" '$5 == dir || index($5, dir "/") == 1 { print $5 }' /proc/self/mountinfo | tac
}
