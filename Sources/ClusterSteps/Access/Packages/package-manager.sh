# Defines `pm` and functions; takes nothing off the arguments.
#
# - `held NAMES`: those of them that are held: dpkg's hold, dnf's version lock, zypper's lock.
# - `release NAMES`, `restore`: lets held packages change, and holds them again. What was held is on disk before the first hold
#   is taken off, so that a script that was killed between leaves the next one everything to put it right.
# - `offered NAME`: the versions of a package that can be installed.
# - `exact NAME VERSION`: the package's own version of a Kubernetes version, such as `1.32.13-1.1`; empty when not available.
# - `install NAME=VERSION …`: installs exactly these, and fails when anything would be removed or is not there afterwards; a name
#   with a question mark is left alone where it is not installed.
# - `note RUN NAME=VERSION …`: prints `was NAME VERSION` for each, as it was before the run first changed it.
# shellcheck disable=SC2013,SC2086,SC2116 # lists are split into words on purpose
. Access/Packages/package-queries.sh
. Basics/file-writing.sh
. Basics/script-outcome.sh

. Basics/unfinished-runs.sh
store="/var/lib/rollbook-host/packages"; DEBIAN_FRONTEND=noninteractive; ZYPP_LOCK_TIMEOUT=300
# After any installation, Ubuntu's needrestart restarts each service that has an old library, also on a host that is serving.
NEEDRESTART_SUSPEND=1
export DEBIAN_FRONTEND ZYPP_LOCK_TIMEOUT NEEDRESTART_SUSPEND
source=; down=
held() { for p in "$@"; do if is_held "$p"; then echo "$p"; fi; done; }
hold() {
    case $pm in
    apt-get) apt-mark hold "$@" ;; dnf) dnf -q -y versionlock add "$@" ;; zypper) zypper -n addlock "$@" ;;
    esac >/dev/null
}
unhold() {
    case $pm in
    apt-get) apt-mark unhold "$@" ;; dnf) dnf -q -y versionlock delete "$@" ;; zypper) zypper -n removelock "$@" ;;
    esac >/dev/null
}
release() {
    (umask 077; mkdir -p "$store") || exit 1
    list=$({ cat "$store/held" 2>/dev/null; held "$@"; } | sort -u); [ -n "$list" ] || return 0
    printf '%s\n' "$list" | replace "$store/held" || fail "cannot note which packages are held"
    said=; i=0; while :; do
        now=$(held $list); [ -n "$now" ] || return 0
        [ "$i" -lt 150 ] || break; [ "$i" = 0 ] || sleep 2; i=$((i + 1)); why="cannot take the hold off $(echo $now)"
        said=$(unhold $now 2>&1) && { said=; continue; }
        # dpkg takes the lock for that as well, and does not wait for it as apt-get does.
        case $said in *locked*) ;; *) printf '%s\n' "$said" | tail -n 3 >&2; fail "$why" ;; esac
        p=${said##*' pid '}; p=${p%%[!0-9]*}
        lock="Could not get lock. It is held by process $p ($(cat "/proc/$p/comm" 2>/dev/null))"; echo "$lock"
    done
    [ -n "$said" ] || fail "$why: the package manager says that it did, and they are held"
    echo "$lock" >&2; fail "$why"
}
restore() {
    [ -e "$store/held" ] || return 0
    i=0; while :; do
        free=; for p in $(cat "$store/held"); do ! is_known "$p" || is_held "$p" || free="$free $p"; done
        [ -n "$free" ] || break
        [ "$i" -lt 60 ] || { echo "cannot hold$free again" >&2; return 1; }
        [ "$i" = 0 ] || sleep 2; i=$((i + 1)); hold $free
    done
    rm -f "$store/held"
}
offered() {
    case $pm in
    apt-get) apt-cache $source madison "$1" | awk -F'|' '{ gsub(/[ \t]/, "", $2); print $2 }' ;;
    dnf) dnf_versions "$1" $source --cacheonly "$lenient" ;;
    zypper) zypper -n --no-refresh $source se -s --match-exact "$1" 2>/dev/null | awk -F'|' '{ gsub(/ /, "") } $3 == "package" { print $4 }' ;;
    esac
}
exact() { offered "$1" | awk -v v="$2-" 'index($0, v) == 1 { print; exit }'; }
finish_interrupted() {
    [ -e "$store/installing" ] || return 0
    if [ "$pm" = apt-get ]; then
        i=0; until said=$(dpkg --force-confold --configure -a 2>&1); do
            case $said in *locked*) ;; *) printf '%s\n' "$said" | tail -n 3 >&2; return 1 ;; esac
            i=$((i + 1)); [ "$i" -lt 150 ] || { printf '%s\n' "$said" | head -n 1 >&2; return 1; }; sleep 2
        done
    fi
    rm -f "$store/installing"
}
# The steps that a rolled-back run's journal lists as done were undone, so continuing would put a kubelet ahead of its API server.
require_not_rolled_back() {
    [ ! -e "/var/lib/rollbook-host/before-upgrade/$1/rolled-back" ] || fail "run $1 was rolled back: abandon it, and plan again"
}
note() {
    (umask 077; mkdir -p "$store/before") || exit 1
    find "$store/before" -type f -mtime +30 | remove_if_finished
    run=$1; shift
    for item in "$@"; do
        n=${item%%=*}; n=${n#\?}; f=$store/before/$run-$n
        if [ ! -e "$f" ]; then
            v=$(installed "$n"); [ -n "$v" ] || continue
            printf '%s\n' "$v" | replace "$f" || exit 1
        fi
        echo "was $n $(cat "$f")"
    done
}
install() {
    want=; names=
    for item in "$@"; do
        shift; case $item in '?'*) item=${item#\?}; is_known "${item%%=*}" || continue ;; esac
        set -- "$@" "$item"
        n=${item%%=*}; v=${item#*=}; names="$names $n"; is_at "$n" "$v" && continue
        e=$(exact "$n" "$v"); [ -n "$e" ] || fail "$n $v is not available; is the package repository that of its minor?"
        [ "$pm" = dnf ] && want="$want $n-$e" || want="$want $n=$e"
    done
    if [ -n "$want" ]; then
        release $names cri-tools kubernetes-cni; : >"$store/installing"; sync "$store"
        case $pm in
        apt-get) apt-get $source -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold -o APT::Install-Recommends=0 \
            $down install -y -q --no-remove $want ;;
        dnf) dnf -y $source "$all" install $want ;;
        zypper) zypper -n $source install --no-recommends --oldpackage $want ;;
        esac || end_as toolFailed "the package manager ended with $?"
    fi
    for item in "$@"; do
        is_at "${item%%=*}" "${item#*=}" || fail "the package manager reported success, but ${item%%=*} is $(installed "${item%%=*}")"
    done
    rm -f "$store/installing"; restore || exit 1
}
[ -n "$pm" ] || fail 'no supported package manager found (apt-get, dnf or zypper)'
