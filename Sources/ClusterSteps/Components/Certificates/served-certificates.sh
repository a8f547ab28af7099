# Defines `print_served_certificates ADDRESS:PORT FILE…`. For each server that shows a certificate, it prints `served PORT FILE`,
# and then openssl's lines, each behind `>`.
# Sets: servers_said
. Basics/lines.sh

# SECONDS ADDRESS:PORT FILE…: asks one after another, and sets `servers_said`. Fails at the timeout.
ask_servers() {
    local seconds
    seconds=$1
    shift
    servers_said=$(timeout "$seconds" sh -c '
        while [ $# != 0 ]; do
            printf "\nserved %s %s\n" "${1##*:}" "$2"
            openssl s_client -connect "$1"
            shift 2
        done' sh "$@" </dev/null 2>/dev/null)
}
# LINE…
print_answers() {
    local heading line
    heading=
    for line; do
        case $line in
        'served '*) heading=$line; continue ;;
        '-----BEGIN CERTIFICATE-----') [ -z "$heading" ] || printf '%s\n' "$heading"; heading= ;;
        esac
        [ -n "$heading" ] || printf '>%s\n' "$line"
    done
}
# In a pipeline, no server waits for another, and no answers get mixed.
ask_all_at_once() {
    [ $# != 0 ] || return 0
    { shift 2; ask_all_at_once "$@"; } | {
        ask_servers 4 "$1" "$2"
        cat
        with_lines "$servers_said" print_answers
    }
}
# Healthy servers answer in milliseconds, and then one timeout for all of them needs half the processes.
print_served_certificates() {
    if ask_servers 1 "$@"; then with_lines "$servers_said" print_answers; else ask_all_at_once "$@"; fi
}
