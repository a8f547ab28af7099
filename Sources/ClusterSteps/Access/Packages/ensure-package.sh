# $1 package, $2 version or nothing, $3 `present` or `absent`, $4 `hold`, `free` or nothing; prints the earlier state.
#
# Before a hold is released, it is recorded in a file that all package steps share, and it is restored when the script exits. If the script
# is killed, the next script restores the hold from that file.
# shellcheck disable=SC2086,SC2116 # lists are split into words on purpose
. Access/Packages/package-manager.sh
set_up_packages

name=$1; version=$2
is_noted() { grep -qxF -- "$name" "$package_store/held" 2>/dev/null; }
forget_hold() {
    local others
    is_noted || return 0
    others=$(grep -vxF -- "$name" "$package_store/held")
    if [ -n "$others" ]; then printf '%s\n' "$others" | replace "$package_store/held"; else rm -f "$package_store/held"; fi
}
is_wanted() { if [ -n "$version" ]; then is_at "$name" "$version"; else [ -n "$(installed_version "$name")" ]; fi; }
was=free; if is_held "$name" || is_noted; then was=held; fi
echo "was $was $(installed_version "$name")"; trap restore_holds EXIT
need=no
case $3 in present) is_wanted || need=install ;; absent) [ -z "$(installed_version "$name")" ] || need=remove ;; esac
if [ "$need" != no ]; then
    release_holds "$name"
    item=$name
    if [ -n "$version" ] && [ "$need" = install ]; then
        case $package_manager in
        apt-get) exact=$(apt-cache madison -- "$name" | awk -F'|' -v v="$version" '{ gsub(/[ \t]/, "", $2) }
                $2 == v || index($2, v "-") == 1 { print $2; exit }')
            [ -n "$exact" ] || fail "$name $version is not available"; item=$name=$exact ;;
        dnf) item=$name-$version; case $version in *-*) ;; *) item="$item-*" ;; esac ;;
        zypper) item="$name=$version" ;;
        esac
    fi
    case $package_manager.$need in
    apt-get.install) apt-get -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold -o APT::Install-Recommends=0 \
        -y -q --no-remove --allow-downgrades install "$item" ;;
    apt-get.remove)
        others=$(LC_ALL=C apt-get -s remove "$name" | sed -En 's/^(Remv|Purg) ([^ ]*).*/\2/p' | grep -vxF -- "$name")
        [ -z "$others" ] || fail "$(echo $others) would be removed with $name"
        apt-get -o DPkg::Lock::Timeout=300 -y -q remove "$item" ;;
    dnf.install) dnf -y install "$item" ;;
    zypper.install) zypper -n install --no-recommends --oldpackage "$item" ;;
    *.remove) rpm -e -- "$name" ;;
    esac || fail "$package_manager ended with $?"
    case $need in
    install) is_wanted || fail "$package_manager ended with 0, but $name is $(installed_version "$name")" ;;
    remove) [ -z "$(installed_version "$name")" ] || fail "$package_manager ended with 0, but $name is still there" ;;
    esac
fi
case $4 in
hold) forget_hold; is_held "$name" || hold_packages "$name" || fail "cannot hold $name" ;;
free) forget_hold; ! is_held "$name" || unhold_packages "$name" || fail "cannot take the hold off $name" ;;
esac
trap - EXIT; restore_holds || fail "cannot hold $name again"
