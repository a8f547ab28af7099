# Defines `fail MESSAGE`, and `within SECONDS COMMAND…`, which repeats a command until it succeeds.
fail() {
    printf '%s\n' "$1" >&2
    exit 1
}
within() {
    deadline=$(($(date +%s) + $1))
    shift
    until "$@"; do
        [ "$(date +%s)" -lt "$deadline" ] || return 1
        sleep 0.5
    done
}
