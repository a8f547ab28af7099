# Saves a host's current packages for a rollback. Distributions remove a package from their repositories once it has a successor, so a deb
# is repacked from the installed files. An rpm cannot be repacked and is downloaded instead; Docker keeps all of its versions.
#
#   keep_package NAME FOLDER     writes it into FOLDER
#   install_kept FOLDER          installs those of them that the host no longer has in that version
# Reads: package_manager package_store
# Sets: said
. Access/Packages/package-manager.sh
. Operations/Runtime/download-rpm.sh

keep_package() { if [ "$package_manager" = dnf ]; then download_rpm "$1-$(installed_version "$1")" "$2" && sync "$2"/*.rpm; else pack_again "$@"; fi; }
pack_again() (
    name=$1
    tree=$2/$name.tree
    rm -rf "$tree" && mkdir -p "$tree/DEBIAN" && chmod 755 "$tree" "$tree/DEBIAN" || exit 1
    # dpkg would take the operator's configuration for the package's own, and replace it unasked at a later upgrade.
    conffiles=$(dpkg-query -W -f '${Conffiles}\n' "$name" | awk '{ print $1 }')
    dpkg-query --listfiles "$name" | while IFS= read -r path; do
        case $path in /*) ;; *) continue ;; esac
        if [ -d "$path" ] || { [ ! -e "$path" ] && [ ! -L "$path" ]; }; then continue; fi
        if printf '%s\n' "$conffiles" | grep -qxF -- "$path"; then continue; fi
        (umask 022 && mkdir -p "$tree${path%/*}") && cp -a -- "$path" "$tree$path" || exit 1
    done || exit 1
    dpkg-query --status "$name" | awk '/^[^ ]/ { isState = /^(Status|Conffiles|Config-Version):/ } !isState' >"$tree/DEBIAN/control"
    for script in $(dpkg-query --control-list "$name" | grep -Ex '(pre|post)(inst|rm)'); do
        dpkg-query --control-show "$name" "$script" >"$tree/DEBIAN/$script" && chmod 755 "$tree/DEBIAN/$script" || exit 1
    done
    dpkg-deb -Znone --build "$tree" "$2/$name.deb" >/dev/null && sync "$2/$name.deb" && rm -rf "$tree"
)

# FILES…: fails only while another process holds dpkg's lock; rpm waits for its own lock. The caller checks the result afterwards.
gets_its_turn() {
    if [ "$package_manager" = dnf ]; then
        said=$(rpm --upgrade --oldpackage --replacepkgs "$@" 2>&1)
        return 0
    fi
    said=$(LC_ALL=C dpkg --force-confold --install "$@" 2>&1) && return 0
    case $said in *locked*) return 1 ;; esac
}
name_in() { if [ "$package_manager" = dnf ]; then rpm -qp --qf '%{NAME}' "$1"; else dpkg-deb --field "$1" Package; fi; }
version_in() { if [ "$package_manager" = dnf ]; then rpm -qp --qf '%{VERSION}-%{RELEASE}' "$1"; else dpkg-deb --field "$1" Version; fi; }
is_installed_from() { [ "$(installed_version "$(name_in "$1")")" = "$(version_in "$1")" ]; }
install_kept() (
    folder=$1
    ending=deb
    [ "$package_manager" != dnf ] || ending=rpm
    set --
    for kept in "$folder"/*."$ending"; do
        is_installed_from "$kept" && continue
        release_holds "$(name_in "$kept")"
        set -- "$@" "$kept"
    done
    [ $# = 0 ] || within 300 gets_its_turn "$@"
    for kept; do
        is_installed_from "$kept" || fail "$kept cannot be installed: $(printf '%s\n' "$said" | tail -n 1)"
    done
    rm -f "$package_store/installing"
    restore_holds
)
