# shellcheck shell=bash
# The kinds of host beside this machine's own Debian, for `lab reinstall --kind`. Each is a root of its own: Debian 13, with the
# packages of unstable that kinds/KIND.sh installs. systemd stays Debian 13's, the last that boots with cgroups of version 1.

readonly LAB_KINDS=(newer ubuntu rhel rhel-dnf5)
readonly LAB_KINDS_SUITE=trixie

known_kind() { # KIND
    [[ " ${LAB_KINDS[*]} " == *" $1 "* ]] || fail "no such kind of host: $1" "lab reinstall --kind" "take one of: ${LAB_KINDS[*]}"
}

kind_of() { cat "$(host_dir "$1")/kind" 2>/dev/null || true; } # HOST: nothing for the usual one

has_rpms() { [[ $1 == rhel* ]]; } # KIND

# The kind whose root another one starts from.
parent_kind() { # KIND
    case $1 in
    debian) ;;
    rhel-dnf5) printf 'rhel\n' ;;
    *) printf 'debian\n' ;;
    esac
}

kind_path() { # KIND
    local parent
    parent=$(parent_kind "$1")
    printf '%s/kind-%s.%s\n' "$LAB_CACHE" "$1" "$({
        if [[ -n $parent ]]; then kind_path "$parent"; else base_key; fi
        cat "$LAB_HOME/kinds/$1.sh"
    } | sha256sum | cut -c1-12)"
}

ensure_kind() { # KIND
    local root parent
    root=$(kind_path "$1") parent=$(parent_kind "$1")
    [[ ! -d $root ]] || return 0
    [[ -z $parent ]] || ensure_kind "$parent"
    discard_tree "$LAB_CACHE"/*.building
    if [[ -n $parent ]]; then
        cp -a "$(kind_path "$parent")" "$root.building"
    else
        phase "debootstrap of $LAB_KINDS_SUITE (log: $LAB_CACHE/build.log)" bootstrap_root "$root.building" "$LAB_KINDS_SUITE"
        customise_root "$root.building"
    fi
    phase "packages of the kind $1" run_in_root "$root.building" "$LAB_HOME/kinds/$1.sh"
    sync -f "$root.building"
    discard_unused "$LAB_CACHE/kind-$1".????????????
    mv -T "$root.building" "$root"
}

discard_unused() { # FOLDER…: those that no host stands on
    local old
    for old; do grep -q "lowerdir=$old," /proc/mounts || discard_tree "$old"; done
}

# The script has this machine's mirror and the settings of its apt; the root keeps neither.
run_in_root() { # ROOT SCRIPT [ARGUMENT…]
    local root=$1 suite proxy=""
    eval "$(apt-config shell proxy Acquire::http::Proxy)"
    for suite in "$LAB_KINDS_SUITE" unstable; do printf 'deb %s %s main\n' "$(apt_source uri)" "$suite"; done >"$root/etc/apt/sources.list"
    {
        apt-config dump Acquire::Check-Valid-Until
        printf 'APT::Default-Release "%s";\nAPT::Install-Recommends "0";\nDPkg::Options:: "--force-unsafe-io";\n' "$LAB_KINDS_SUITE"
    } >"$root/etc/apt/apt.conf.d/lab-build"
    printf '#!/bin/sh\nexit 101\n' | install -m 0755 /dev/stdin "$root/usr/sbin/policy-rc.d"
    rm -f "$root/etc/resolv.conf" && cp -L /etc/resolv.conf "$root/etc/"
    # shellcheck disable=SC2016 # expanded by the inner shell
    in_namespace sh -c 'mount -t proc proc "$0/proc" && exec chroot "$0" "$@"' "$root" \
        env -i PATH=/usr/sbin:/usr/bin HOME=/root DEBIAN_FRONTEND=noninteractive ${proxy:+"http_proxy=$proxy"} \
        bash -euo pipefail -c "$(cat "$2")" "${2##*/}" "${@:3}" >>"$LAB_CACHE/build.log" 2>&1 </dev/null 9>&- ||
        fail "${2##*/} failed: $(tail -n1 "$LAB_CACHE/build.log")" "$LAB_CACHE/build.log" "repeat the command"
    rm -rf "$root"/etc/apt/{sources.list,apt.conf.d/lab-build} "$root/usr/sbin/policy-rc.d" \
        "$root"/var/cache/apt/archives/*.deb "$root"/var/lib/apt/lists/*
    : >"$root/etc/resolv.conf"
}

# A bare host of a kind has only what the lab's network and its being a container ask for. Its packages bring the rest.
prepare_kind() { # NAME ROOT KIND
    local name=$1 root=$2 kind=$3 key=etc/apt/keyrings/kubernetes-apt-keyring.gpg
    printf '%s\n' "$kind" >"$root/etc/lab-kind"
    [[ ! -d $LAB_HOME/host/${kind%-*} ]] || install_tree "${kind%-*}" "$name" "$root"
    if has_rpms "$kind"; then
        cp "$(rpms_path)"/{key,os/*/rpm-*.rpm} "$root/tmp/"
        chroot "$root" sh -c 'rpm --import /tmp/key && rpm --install /tmp/rpm-*.rpm'
    else
        install -D -m 0644 "$(cat "$LAB_STATE/lower")/$key" "$root/$key"
    fi
    runs_containers "$name" || return 0
    install_tree kubernetes "$name" "$root"
    install_tree bare "$name" "$root"
    describe_kernel "$root"
    enable_units "$root" lab-containers
    rm "$root"/etc/{crictl.yaml,cni/net.d/*,{sysctl.d,modules-load.d}/k8s.conf,containerd/config.toml}
    [[ ! -e $(kind_path "$kind")/etc/containerd/config.toml ]] || cp "$(kind_path "$kind")/etc/containerd/config.toml" "$root/etc/containerd/"
    if has_rpms "$kind"; then rm -r "$root"/etc/{default/kubelet,systemd/system/kubelet.service.d}; fi
}
