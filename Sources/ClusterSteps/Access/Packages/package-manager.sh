# Installs exact versions with apt, dnf or zypper.
#
#   set_up_packages                    comes first, in place of `find_package_manager`; it ends the script on a host without one
#   offered_versions NAME              prints those that can be installed
#   exact_version NAME VERSION         prints the package's own version of a Kubernetes version, such as `1.32.13-1.1`, if it is offered
#   install_packages NAME=VERSION…     fails when anything would be removed or is not there afterwards. `?NAME` is left alone where it
#                                      is not installed
#   note_versions RUN NAME[=VERSION]…  prints `was NAME VERSION` for each, as it was before the run first changed it
#
# `source_options` can make the package manager use another repository than the host's.
# Reads: dnf_skip_unavailable dnf_without_excludes package_manager package_store
# Sets: DEBIAN_FRONTEND NEEDRESTART_SUSPEND ZYPP_LOCK_TIMEOUT downgrade_option source_options
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Packages/package-holds.sh
. Basics/script-outcome.sh
. Basics/unfinished-runs.sh
source_options=
downgrade_option=

set_up_packages() {
    find_package_manager
    [ -n "$package_manager" ] || fail 'no supported package manager found (apt-get, dnf or zypper)'
    export DEBIAN_FRONTEND=noninteractive ZYPP_LOCK_TIMEOUT=300
    # After any installation, Ubuntu's needrestart restarts each service that has an old library, also on a host that is serving.
    export NEEDRESTART_SUSPEND=1
}
offered_versions() {
    case $package_manager in
    apt-get) apt-cache $source_options madison "$1" | awk -F'|' '{ gsub(/[ \t]/, "", $2); print $2 }' ;;
    dnf) dnf_versions "$1" $source_options --cacheonly "$dnf_skip_unavailable" ;;
    zypper) zypper -n --no-refresh $source_options se -s --match-exact "$1" 2>/dev/null |
        awk -F'|' '{ gsub(/ /, "") } $3 == "package" { print $4 }' ;;
    esac
}
exact_version() { offered_versions "$1" | awk -v v="$2-" 'index($0, v) == 1 { print; exit }'; }

finish_interrupted() {
    local tries said
    [ -e "$package_store/installing" ] || return 0
    tries=0
    while [ "$package_manager" = apt-get ] && ! said=$(dpkg --force-confold --configure -a 2>&1); do
        case $said in *locked*) ;; *) printf '%s\n' "$said" | tail -n 3 >&2; return 1 ;; esac
        tries=$((tries + 1))
        [ "$tries" -lt 150 ] || { printf '%s\n' "$said" | head -n 1 >&2; return 1; }
        sleep 2
    done
    rm -f "$package_store/installing"
}
# The steps that a rolled-back run's journal lists as done were undone, so continuing would put a kubelet ahead of its API server.
require_not_rolled_back() {
    [ ! -e "/var/lib/rollbook-host/before-upgrade/$1/rolled-back" ] || fail "run $1 was rolled back: abandon it, and plan again"
}

note_versions() {
    local run item name
    run=$1
    shift
    for item; do
        name=${item%%=*}
        name=${name#\?}
        note_version "$run" "$name" "$(installed_version "$name")"
    done
}
# RUN NAME PRESENT_VERSION
note_version() {
    local file
    (umask 077; mkdir -p "$package_store/before") || exit 1
    find "$package_store/before" -type f -mtime +30 | remove_if_finished
    file=$package_store/before/$1-$2
    if [ ! -e "$file" ]; then
        [ -n "$3" ] || return 0
        printf '%s\n' "$3" | replace "$file" || exit 1
    fi
    echo "was $2 $(cat "$file")"
}

install_packages() {
    local requests names item name version exact
    requests=
    names=
    for item; do
        shift
        case $item in '?'*) item=${item#\?}; is_known "${item%%=*}" || continue ;; esac
        set -- "$@" "$item"
        name=${item%%=*}
        version=${item#*=}
        names="$names $name"
        ! is_at "$name" "$version" || continue
        exact=$(exact_version "$name" "$version")
        [ -n "$exact" ] || fail "$name $version is not available; is the package repository that of its minor?"
        if [ "$package_manager" = dnf ]; then requests="$requests $name-$exact"; else requests="$requests $name=$exact"; fi
    done
    if [ -n "$requests" ]; then
        release_holds $names cri-tools kubernetes-cni
        : >"$package_store/installing"
        sync "$package_store"
        run_installation $requests || end_as toolFailed "the package manager ended with $?"
    fi
    for item; do
        name=${item%%=*}
        is_at "$name" "${item#*=}" || fail "the package manager reported success, but $name is $(installed_version "$name")"
    done
    rm -f "$package_store/installing"
    restore_holds || exit 1
}
run_installation() {
    case $package_manager in
    apt-get) apt-get $source_options -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold -o APT::Install-Recommends=0 \
        $downgrade_option install -y -q --no-remove "$@" ;;
    dnf) dnf -y $source_options "$dnf_without_excludes" install "$@" ;;
    zypper) zypper -n $source_options install --no-recommends --oldpackage "$@" ;;
    esac
}
