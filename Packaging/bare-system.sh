# shellcheck shell=bash
# Bare systems to try the files of `make dist` on. Each is made once, in /var/cache/rollbook-package, and never changed.

readonly BARE_CACHE=${ROLLBOOK_PACKAGE_CACHE:-/var/cache/rollbook-package}
# Any empty mount point will do, because only one namespace sees what is mounted there.
export LAYER=/run/lock/root

fail() {
    printf '%s: %s\n' "$0" "$*" >&2
    exit 1
}
# Mirror, suite and keyring of this machine, as the practice cluster finds them.
# shellcheck source-path=SCRIPTDIR
source "$(dirname "${BASH_SOURCE[0]}")/../Tests/Lab/lib/root.sh"
[ "$(id -u)" -eq 0 ] || fail "needs root"
mkdir -p "$BARE_CACHE"
exec 9>"$BARE_CACHE/lock"
flock -w 600 9 || fail "another test holds $BARE_CACHE"

# Prints the folder of a system; COMMAND makes it if there is none for these arguments yet.
cached_system() { # NAME COMMAND ARGUMENT…
    local root
    root=$BARE_CACHE/$1-$({ apt_source suite && declare -f "$2" && echo "${@:3}"; } | sha256sum | cut -c1-12)
    if [ ! -d "$root" ]; then
        rm -rf --one-file-system "$BARE_CACHE/$1"-*
        "$2" "$root.making" "${@:3}" >"$BARE_CACHE/log" 2>&1 </dev/null ||
            fail "the system '$1' could not be made: $(tail -n3 "$BARE_CACHE/log") ($BARE_CACHE/log)"
        mv -T "$root.making" "$root"
    fi
    echo "$root"
}

make_debian() { # ROOT INSTALLED [DOWNLOADED]
    local proxy
    eval "$(apt-config shell proxy Acquire::http::Proxy)"
    [ -z "${proxy-}" ] || export http_proxy=$proxy
    in_namespace debootstrap --variant=minbase --include="$2" --keyring="$(apt_source keyring)" \
        "$(apt_source suite)" "$1" "$(apt_source uri)" || return 1
    [ -n "${3-}" ] || return 0
    # shellcheck disable=SC2016 # expanded by the inner shell
    in_namespace chroot "$1" sh -ec 'mount -t proc proc /proc; apt-get update; apt-get install -y --download-only $1' - "$3"
}

# debootstrap's minimal Debian, with some packages installed, and others only ready for apt-get.
bare_debian() { cached_system "$1" make_debian "${@:2}"; } # NAME INSTALLED,… ['DOWNLOADED …']

# Mounts a layer in memory over a system, at $LAYER.
mount_layer() { # ROOT
    local base=${LAYER%/*}
    mount -t tmpfs -o mode=0755 tmpfs "$base"
    mkdir "$base"/{upper,work} "$LAYER"
    mount -t overlay overlay -o "lowerdir=$1,upperdir=$base/upper,workdir=$base/work" "$LAYER"
    mount -t proc proc "$LAYER/proc"
    mount -t tmpfs tmpfs "$LAYER/tmp"
}
export -f mount_layer

in_own_namespaces() { unshare --mount --pid --ipc --uts --fork --kill-child --propagation private "$@"; } # [OPTION…] COMMAND…
