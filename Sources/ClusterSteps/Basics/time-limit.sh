# Defines `limited SECONDS PROGRAM…`, for a program that answers at once on a healthy host.
#
# A program that is killed prints nothing, which reads like "not installed" or "no such unit". So the timeout is reported on the
# script's standard error, also where the caller discards the program's, and the fact counts as not read (RemoteShell/Format.md).
exec 7>&2
limited() {
    # A Go program would start threads for every core, and collect garbage several times before it prints its one answer.
    GOMAXPROCS=1 GOGC=400 timeout "$@" 7>&-
    limited_code=$?
    [ "$limited_code" != 124 ] || printf 'timeout after %s s: %s\n' "$(($1 * ${timeout_factor:-1}))" "${2##*/}${3:+ $3}" >&7
    return "$limited_code"
}
