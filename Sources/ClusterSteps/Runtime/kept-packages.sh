# The way back to the packages that a host has now. Distributions take a package out of their repositories once it has a
# successor, so it is packed again from the installed files.
#
#   keep_package NAME FOLDER     writes FOLDER/NAME.deb
#   install_kept FOLDER          installs those of them that the host no longer has in that version
. Packages/package-manager.sh

keep_package() (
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

# DEBS…: fails only while another program has the lock. What dpkg has made of them is looked at afterwards.
gets_its_turn() {
    said=$(LC_ALL=C dpkg --force-confold --install "$@" 2>&1) && return 0
    case $said in *locked*) return 1 ;; esac
}
is_installed_from() { [ "$(installed "$(dpkg-deb --field "$1" Package)")" = "$(dpkg-deb --field "$1" Version)" ]; }
install_kept() (
    folder=$1
    set --
    for kept in "$folder"/*.deb; do
        is_installed_from "$kept" && continue
        release "$(dpkg-deb --field "$kept" Package)"
        set -- "$@" "$kept"
    done
    [ $# = 0 ] || within 300 gets_its_turn "$@"
    for kept; do
        is_installed_from "$kept" || fail "$kept cannot be installed: $(printf '%s\n' "$said" | tail -n 1)"
    done
    rm -f "$store/installing"
    restore
)
