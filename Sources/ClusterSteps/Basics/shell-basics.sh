# Defines `fail MESSAGE`, and `within SECONDS COMMAND…`, which repeats a command until it succeeds.
# Reads: date
fail() {
    printf '%s\n' "$1" >&2
    exit 1
}
within() {
    local deadline pauses_left
    deadline=$(($(date +%s) + $1))
    # The pauses are counted too, so that a clock which is put back does not prolong the wait.
    pauses_left=$(($1 * 5))
    shift
    until "$@"; do
        [ "$pauses_left" -gt 0 ] && [ "$(date +%s)" -lt "$deadline" ] || return 1
        pauses_left=$((pauses_left - 1))
        sleep 0.2
    done
}
