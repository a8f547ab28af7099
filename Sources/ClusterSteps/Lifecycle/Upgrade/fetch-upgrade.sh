# $1 the folder for binaries, $2 versions (this run's version first), $3 a ClusterConfiguration, $4 which of its images, as
# `pause|etcd` or empty, $5 the version of a master's control plane, or empty, then more images.
#
# Prints a line for each item that could not be downloaded, below `[packages]` or `[images]`.
# The host's own repository entry is not changed.
# Packages are downloaded in advance only with apt.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Kubernetes/kubeadm.sh
. Access/Packages/package-manager.sh
. Access/Packages/use-minor.sh
. Access/Kubernetes/runtime-client.sh
. Basics/file-reading.sh
set_up_packages

folder=$1; versions=$2; configuration=$3; wanted=$4; running=$5; shift 5
this=${versions%% *}
last=${versions##* }
echo '[packages]'
(umask 077; mkdir -p "$folder") && cd "$folder" || fail "$folder cannot be made"
work=$(mktemp -d "$folder/fetching.XXXXXX") || exit 1
trap 'rm -rf "$work"' EXIT
for earlier in "$folder"/*; do
    case " $versions $running ${work##*/} " in *" ${earlier##*/} "*) ;; *) rm -rf -- "$earlier" ;; esac
done
# The kubelet begins to evict pods when less than 15 % of a disk is free. All of this takes about 1.5 GiB.
for disk in "$folder" "/var/cache" "/var/lib/containerd" "/var/lib/containers"; do
    [ ! -d "$disk" ] || df -Pk "$disk" | awk 'NR == 2 { exit ($4 - 1572864) * 100 < $2 * 15 }' ||
        { echo "anything (too little is free in $disk)"; exit 0; }
done

# VERSION: copies the installed kubeadm into that version's folder, if it has that version.
keep_installed_kubeadm() {
    local program
    [ ! -x "$1/kubeadm" ] || return 0
    for program in "$(command -v kubeadm)" "/usr/bin/kubeadm"; do
        # A copy of a wrapper script would start whichever kubeadm is installed later.
        is_elf "$program" && [ "$("$program" version -o short)" = "v$1" ] || continue
        cp -L "$program" "$work/kubeadm" && mkdir -p "$1" && mv -f "$work/kubeadm" "$1/kubeadm"
        return
    done
}
if [ -n "$running" ]; then
    # If the upgrade fails after its kubeadm is installed, only the old one can tell its own defaults from the operator's settings.
    keep_installed_kubeadm "$running"
    # One that was installed by hand is not downloaded, and has to name its images too.
    keep_installed_kubeadm "$this"
fi

# NAME VERSION. apt has checked the file against the signed list, and checks it again when it installs from its cache.
fetch_deb() {
    (cd "$work" && timeout 600 apt-get $source_options -q -o APT::Sandbox::User=root download "$1=$(exact_version "$1" "$2")") >&2 || return 1
    if [ "$1" != kubectl ]; then
        dpkg-deb --fsys-tarfile "$work/$1"_*.deb | tar -x -C "$work" "./usr/bin/$1" || return 1
        mkdir -p "$2" && mv -f "$work/usr/bin/$1" "$2/$1" || return 1
    fi
    if [ "$2" = "$this" ]; then mv -f "$work/$1"_*.deb "$archives"; else rm -f "$work/$1"_*.deb; fi
}

fetch_packages() (
    version=$1; minor=${1#*.}; minor=${minor%.*}
    if [ -z "$(exact_version kubeadm "$version")" ]; then
        # Use separate package lists, because the plan relies on what the host's own lists offer.
        mkdir -p "$work/$version/partial" && export APT_CONFIG="$work/apt.conf" || exit 1
        printf 'Dir::State::lists "%s"; Dir::Cache::pkgcache ""; Dir::Cache::srcpkgcache ""; APT::Sandbox::User "root";\n' \
            "$work/$version" >"$APT_CONFIG"
        use_minor "$minor"
    fi
    for name in kubeadm kubelet kubectl; do
        is_known "$name" && ! is_at "$name" "$version" || continue
        # For a later minor version, only the binaries that check the settings are needed.
        [ "$version" = "$this" ] || { [ "$name" != kubectl ] && [ ! -x "$version/$name" ]; } || continue
        # Of the versions in between, only kubeadm is needed, to name its images.
        case $version in "$this" | "$last") ;; *) [ "$name" = kubeadm ] || continue ;; esac
        [ -n "$(exact_version "$name" "$version")" ] || fail "the repository has no $name $version"
        fetch_deb "$name" "$version" || exit 1
    done
)

if [ "$package_manager" = apt-get ] && is_known kubelet; then
    archives=
    eval "$(apt-config shell archives Dir::Cache::archives/d)"
    for version in $versions; do
        fetch_packages "$version" 2>"$work/said" || echo "the packages of $version ($(tail -n 1 "$work/said"))"
    done
fi

echo '[images]'
# Only kubeadm knows which etcd, CoreDNS and pause image it pulls.
if [ -n "$wanted" ] && [ -x "$this/kubeadm" ]; then
    kubeadm=$this/kubeadm
    # shellcheck disable=SC2046 # one image a line
    set -- "$@" $(printf '%s\n' "$configuration" | run_kubeadm 20 config images list --config /dev/stdin 2>/dev/null | grep -E "/($wanted):")
fi
for image; do
    pull_image "$image" 2>"$work/said" || echo "$image ($(tail -n 1 "$work/said"))"
done
