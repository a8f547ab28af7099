# Lets held packages change, and holds them again. A hold is dpkg's hold, dnf's version lock or zypper's lock.
#
#   release_holds NAME…    takes their holds off
#   restore_holds          puts back all that were taken off
#
# What was held is on disk before the first hold is taken off, so that a script that was killed leaves the next one all that it needs.
# Reads: package_manager
# Sets: package_store
# shellcheck disable=SC2013,SC2086,SC2116 # lists are split into words on purpose
. Access/Packages/package-queries.sh
. Basics/file-writing.sh
package_store="/var/lib/rollbook-host/packages"

hold_packages() {
    case $package_manager in
    apt-get) apt-mark hold "$@" ;;
    dnf) dnf -q -y versionlock add "$@" ;;
    zypper) zypper -n addlock "$@" ;;
    esac >/dev/null
}
unhold_packages() {
    case $package_manager in
    apt-get) apt-mark unhold "$@" ;;
    dnf) dnf -q -y versionlock delete "$@" ;;
    zypper) zypper -n removelock "$@" ;;
    esac >/dev/null
}
held_among() {
    local package
    for package; do
        if is_held "$package"; then echo "$package"; fi
    done
}
# dpkg's ERROR
describe_lock() {
    local holder
    holder=${1##*' pid '}
    holder=${holder%%[!0-9]*}
    echo "Could not get lock. It is held by process $holder ($(cat "/proc/$holder/comm" 2>/dev/null))"
}

release_holds() {
    local noted tries still_held failure lock said
    (umask 077; mkdir -p "$package_store") || exit 1
    noted=$({ cat "$package_store/held" 2>/dev/null; held_among "$@"; } | sort -u)
    [ -n "$noted" ] || return 0
    printf '%s\n' "$noted" | replace "$package_store/held" || fail "cannot note which packages are held"

    tries=0
    while still_held=$(held_among $noted) && [ -n "$still_held" ]; do
        failure="cannot take the hold off $(echo $still_held)"
        if [ "$tries" -ge 150 ]; then
            [ -n "$lock" ] || fail "$failure: the package manager says that it did, and they are held"
            echo "$lock" >&2
            fail "$failure"
        fi
        [ "$tries" = 0 ] || sleep 2
        tries=$((tries + 1))
        lock=
        said=$(unhold_packages $still_held 2>&1) && continue
        # dpkg takes the lock for that as well, and does not wait for it as apt-get does.
        case $said in *locked*) ;; *) printf '%s\n' "$said" | tail -n 3 >&2; fail "$failure" ;; esac
        lock=$(describe_lock "$said")
        echo "$lock"
    done
    return 0
}
restore_holds() {
    local tries free package
    [ -e "$package_store/held" ] || return 0
    tries=0
    while :; do
        free=
        for package in $(cat "$package_store/held"); do
            if is_known "$package" && ! is_held "$package"; then free="$free $package"; fi
        done
        [ -n "$free" ] || break
        [ "$tries" -lt 60 ] || { echo "cannot hold$free again" >&2; return 1; }
        [ "$tries" = 0 ] || sleep 2
        tries=$((tries + 1))
        hold_packages $free
    done
    rm -f "$package_store/held"
}
