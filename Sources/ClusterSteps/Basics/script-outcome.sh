# Defines `end_as OUTCOME [REASON]`, which ends the script with the exit code of a case of ScriptOutcome.swift.
#
# A script that succeeds exits with 0, and `fail` is for every other failure.
end_as() {
    [ -z "${2-}" ] || printf '%s\n' "$2" >&2
    case $1 in
    unchanged) exit 80 ;;
    rolledBack) exit 81 ;;
    untested) exit 82 ;;
    toolFailed) exit 83 ;;
    *) exit 1 ;;
    esac
}
