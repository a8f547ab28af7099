# Defines `limited SECONDS PROGRAM…`, for a program that answers at once on a healthy host.
# `capture` takes the same values, and sets `captured` to the program's output, without its standard error.
#
# A program that is killed prints nothing, which reads like "not installed" or "no such unit". So the timeout is reported on the
# script's standard error, also where the caller discards the program's, and the fact counts as not read (RemoteShell/Format.md).
# Reads: timeout_factor
# Sets: captured
exec 7>&2
# A Go program would start threads for every core, and collect garbage several times before it prints its one answer.
limited() {
    GOMAXPROCS=1 GOGC=400 timeout "$@" 7>&-
    report_timeout "$?" "$@"
}
capture() {
    captured=$(GOMAXPROCS=1 GOGC=400 timeout "$@" 2>/dev/null 7>&-)
    report_timeout "$?" "$@"
}
# CODE SECONDS PROGRAM…: returns the code.
report_timeout() {
    [ "$1" != 124 ] || printf 'timeout after %s s: %s\n' "$(($2 * ${timeout_factor:-1}))" "${3##*/}${4:+ $4}" >&7
    return "$1"
}
