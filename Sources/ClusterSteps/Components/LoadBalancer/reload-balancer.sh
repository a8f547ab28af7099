# Puts a staged configuration in place, and rolls it back if the load balancer is worse off.
#
# $1 `new`, or `old` for an undo; $2 the VIP; $3 the API servers' port; $4 and $5 this host and the VIP as ADDRESS:PORT;
# $6 the service; then its files.
. Basics/packaged-file.sh
. Basics/script-outcome.sh
. Components/LoadBalancer/balancer-harm.sh
find_haproxy "$1"
open_change "$2"
shift 2
version=$1
vip=$2
port=$3
own=$4
shared=$5
program=$6
shift 6

switch_off() { systemctl disable -q --now "$program"; }
# MAIN_FILE: keepalived's sample would add addresses of its own to the host.
is_configured() { [ -s "$1" ] && { [ "$program" != keepalived ] || ! is_packaged_file "$1" keepalived; }; }
# MAIN_FILE
undo() {
    staged_paths | while read -r path; do
        ! is_edited "$path" || fail "$path was changed since"
    done || exit 1
    put_old || exit 1
    if is_configured "$1"; then load; else switch_off; fi
}
# HARM
roll_back() {
    put_old || fail "$1; the old files cannot be put back from $staged/old"
    if [ "$was_active" = yes ]; then
        load || load || fail "$1; $program does not load the old files either"
    else
        switch_off || fail "$1; $program cannot be switched off again"
    fi
    discard_change
    end_as rolledBack "with the new configuration $1; rolled back after $(($(date +%s) - start)) s"
}
# A keepalived that hears no holder waits for its check and its startup delay, and then for up to four advertisements.
seconds_to_take_over() {
    find "$staged/new" -type f -exec cat {} + | awk '
        BEGIN { interval = 1 }
        $1 == "advert_int" && $2 + 0 > interval { interval = $2 + 0 }
        $1 == "vrrp_startup_delay" { delay = $2 + 0 }
        END { seconds = 4 + delay + 4 * interval; printf "%d\n", (seconds < 90 ? seconds : 90) }'
}
had_server_up() { printf '%s\n' "$before" | grep -q '^[^ ]* [^ ]* up '; }
# Long enough for a silent peer or a failing check to show. A proxy that served no one cannot get worse.
seconds_to_watch() {
    if [ "$joins_holder" = yes ]; then seconds_to_take_over
    elif [ "$answered" = yes ] || had_server_up || [ "$program" = keepalived ]; then echo 6
    else echo 0; fi
}
# A connection may have reached a drained API server in the moment after the reload. Short requests are over by now.
close_sessions_of_drained() {
    servers | while read -r address name _ hold; do
        if is_api_server "$address" && [ "$hold" != ready ]; then ask_haproxy "shutdown sessions server $name" >/dev/null; fi
    done
}

[ -n "$(staged_paths)" ] || exit 0
before=$(servers)
if [ "$version" = old ]; then
    undo "$1"
    exit
fi
if ! accepts_staged "$@"; then
    discard_change
    end_as unchanged "$program refuses the new configuration, and was not touched: $(printf '%s\n' "$said" | head -n 1)"
fi
note_state
start=$(date +%s)
put_new && load || roll_back "$program does not load it"
if within "$(seconds_to_watch)" is_harmed; then roll_back "$harm"; fi
if is_in_fault_state; then roll_back 'its check fails, so it could not take the VIP'; fi
close_sessions_of_drained
if [ -n "$old_worker" ] && [ -d "/proc/$old_worker/fd" ]; then
    echo "HAProxy's old worker $old_worker still serves earlier sessions"
fi
