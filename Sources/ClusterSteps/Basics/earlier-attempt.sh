# Defines `await_earlier_attempt NAME SECONDS`, for a repeatable script that must not run beside itself. It keeps descriptor 8 open.
#
# A script goes on when Rollbook is killed or loses its connection, and a resume starts it again at once.
. Basics/shell-basics.sh
# LOCK: prints the ids of the processes that have it open, with commas.
lock_holders() {
    local process
    for process in /proc/[0-9]*; do
        if [ "$process/fd/8" -ef "$1" ]; then echo "${process##*/}"; fi
    done | paste -s -d , -
}
await_earlier_attempt() {
    local lock="/var/lib/rollbook-host/$1.lock"
    (umask 077 && mkdir -p "${lock%/*}" && : >>"$lock" && echo "$$" >"$lock.newest") || fail "$lock cannot be made"
    exec 8>>"$lock"
    if ! flock -w "$2" 8; then
        exec 8>&-
        fail "an earlier attempt of this step still runs after $2 s; this shows its processes: ps -f -p $(lock_holders "$lock")"
    fi
    # This attempt may have lost its own connection while it waited, and flock keeps no order among those that wait.
    [ "$(cat "$lock.newest")" = "$$" ] || fail 'a later attempt of this step has started, and does the work'
}
