# Defines `download_rpm NAME-VERSION-RELEASE FOLDER`. dnf checks signatures only when it installs, so they are checked here.
# Reads: dnf_without_excludes
. Basics/shell-basics.sh
download_rpm() (
    said=$(dnf -q -y "$dnf_without_excludes" download --destdir "$2" "$1" 2>&1) || fail "$1 cannot be had: $(printf '%s\n' "$said" | tail -n 1)"
    said=$(LC_ALL=C rpm --checksig "$2/$1".*.rpm 2>&1)
    case $said in *' signatures OK') ;; *) fail "$1 is not signed by a key that rpm has: $said" ;; esac
)
