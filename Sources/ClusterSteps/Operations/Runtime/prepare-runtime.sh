# $1 the wanted version, then the versions on the way. Downloads them, and prints the node's configuration as the installed and
# the last containerd read it. Nothing is installed.
# Sets: request
. Access/Packages/package-manager.sh
. Access/Packages/update-lists.sh
. Basics/earlier-attempt.sh
. Operations/Runtime/containerd-unit.sh
. Operations/Runtime/download-rpm.sh
set_up_packages
read_containerd_unit
wanted=$1
shift
await_earlier_attempt runtime 900
[ ! -e "$store_of_runtime/switching" ] || fail 'a switch of containerd has begun on it meanwhile'
rm -rf "$store_of_runtime"
(umask 077; mkdir -p "$store_of_runtime/unpacked") && cd "$store_of_runtime/unpacked" || fail "$store_of_runtime cannot be made"
trap 'rm -rf "$store_of_runtime/unpacked"' EXIT

# VERSION…: these leave `request`, the last of them, unpacked here, and the other packages that it brings in the file `others`.
fetch_debs() {
    local version said
    update_lists
    for version; do
        request=$containerd_package=$(exact_version "$containerd_package" "$version")
        said=$(apt-get -qq -y -o DPkg::Lock::Timeout=300 -o APT::Install-Recommends=0 --no-remove --allow-change-held-packages \
            --download-only install "$request" 2>&1) ||
            fail "$request cannot be had: $(printf '%s\n' "$said" | grep -E '^E:|Depends:|Breaks:|Conflicts:' | tr -s ' \n' ' ')"
    done
    apt-get -qq -o APT::Sandbox::User=root download "$request" >/dev/null && dpkg-deb --extract ./*.deb . || exit 1
    apt-get -s -o APT::Install-Recommends=0 --allow-change-held-packages install "$request" |
        awk -v own="$containerd_package" '$1 == "Inst" && $2 != own { print $2 }' >others
}
# The packages for a rollback are fetched too, so that no node is drained in vain.
fetch_rpms() {
    local said name unlocked version
    said=$(dnf -q -y makecache --refresh 2>&1) || fail "dnf makecache: $(printf '%s\n' "$said" | tail -n 1)"
    for name in "$containerd_package" runc; do
        [ -z "$(installed_version "$name")" ] || download_rpm "$name-$(installed_version "$name")" "$PWD/old" || exit 1
    done
    # dnf 4 obeys a version lock even if excludes are disabled. The switch removes the lock.
    unlocked=--disableplugin=versionlock
    if is_dnf5; then unlocked=; fi
    for version; do
        request=$containerd_package-$(exact_version "$containerd_package" "$version")
        said=$(dnf -q -y "$dnf_without_excludes" $unlocked install --downloadonly "$request" 2>&1) ||
            fail "$request cannot be had: $(printf '%s\n' "$said" | tail -n 3 | tr -s ' \n' ' ')"
    done
    download_rpm "$request" "$PWD/new" && mv new/*.rpm new.rpm || exit 1
    # A minimal installation may have only one of tar and cpio.
    if command -v tar >/dev/null; then rpm2archive - <new.rpm | tar -xzf -; else rpm2cpio new.rpm | cpio -id --quiet; fi ||
        fail "$request cannot be unpacked"
    : >others
}
if [ "$package_manager" = dnf ]; then fetch_rpms "$@"; else fetch_debs "$@"; fi
new=$PWD$(readlink -f "$containerd_program")
[ -x "$new" ] || fail "$request has no $containerd_program"

# SECTION COMMAND…: each line of the configuration gets a colon as prefix, because it may itself be a heading in brackets.
show() {
    echo "[$1]"
    shift
    timeout 20 "$@" >shown 2>said || fail "$("$1" --version | cut -d' ' -f1,3) cannot read $containerd_config: $(tail -n 1 said)"
    sed 's/^/: /' shown
}
show defaults "$containerd_program" config default
# containerd 1.x runs without the file, but does not dump without it.
if [ -e "$containerd_config" ]; then show old "$containerd_program" --config "$containerd_config" config dump; else show old "$containerd_program" config default; fi
show new "$new" --config "$containerd_config" config dump
echo '[others]'
cat others
printf '%s\n' "$wanted" "$@" | replace "$store_of_runtime/route" || exit 1
echo '[end]'
