# Makes a load balancer's program read its files again. Defines `servers`, `accepts_staged FILE…` and `load`.
# Reads: before held_servers port program staged
# Sets: old_worker said
. Components/LoadBalancer/haproxy-socket.sh
. Basics/staged-files.sh

# Prints `ADDRESS:PORT BACKEND/SERVER HEALTH HOLD` for each of HAProxy's servers.
#
# HEALTH is up, down or changing. HOLD is ready, what an operator set (maint, drain), or `other` for the file or DNS.
# The numbers are those of `show servers state` in HAProxy's management guide.
servers() {
    [ "$program" = haproxy ] || return 0
    ask_haproxy 'show servers state' 2>/dev/null | awk '
        function has_bit(mask, bit) { return int(mask / bit) % 2 }
        BEGIN { stopped = 0; running = 2; forced_maintenance = 1; forced_drain = 8; has_check = 2; last_without_result = 2 }
        $1 + 0 && NF > 18 {
            health = $6 == running ? "up" : $6 == stopped ? "down" : "changing"
            # After a reload, a server counts as running until its first check.
            if (health == "up" && has_bit($14, has_check) && $11 <= last_without_result) health = "changing"
            hold = $7 == 0 ? "ready" : "other"
            if (has_bit($7, forced_drain)) hold = "drain"
            if (has_bit($7, forced_maintenance)) hold = "maint"
            print $5 ":" $19, $2 "/" $4, health, hold
        }'
}
is_api_server() { [ "${1##*:}" = "$port" ]; }

# The program sees the new files under their real names, with all includes, in a mount namespace of its own.
# It leaves the program's errors in `said`.
accepts_staged() {
    local file over_real_files
    for file; do
        shift
        [ -e "$file" ] || file=$staged/new$file
        set -- "$@" -f "$file"
    done
    case $program in
    haproxy) set -- -c "$@" ;;
    keepalived) set -- -t "$@" ;;
    nginx) set -- -t -c "$2" ;;
    esac
    over_real_files='while read -r p; do [ ! -e "$p" ] || mount --bind "$0$p" "$p" || exit; done; timeout 60 "$@"'
    said=$(staged_paths | unshare -m sh -c "$over_real_files" "$staged/new" "$program" "$@" 2>&1) && return 0
    said=$(printf '%s\n' "$said" | grep -vE 'SECURITY VIOLATION|WARNING|NOTICE|Truncating auth_pass|^Terminated')
    # keepalived's test also fails for what is only a warning when it runs.
    [ "$program" = keepalived ] && [ -z "$said" ]
}

# HAProxy forgets drains in a reload, those of other backends too.
restore_drains() {
    local note
    printf '%s\n' "$before" | while read -r address name _ hold; do
        case $hold in drain | maint) ;; *) continue ;; esac
        # The new file may have another name for an API server.
        if is_api_server "$address"; then
            name=$(servers | awk -v wanted="$address" '$1 == wanted { print $2; exit }')
        fi
        ask_haproxy "set server $name state $hold" >/dev/null
    done
    # The note of who holds a server goes with the server.
    for note in "$held_servers"/*,*; do
        servers | grep -qF " $(echo "${note##*/}" | tr , /) " || rm -f -- "$note"
    done
}
worker() { ask_haproxy 'show info' 2>/dev/null | sed -n 's/^Pid: //p'; }
has_new_worker() {
    local now
    now=$(worker)
    [ -n "$now" ] && [ "$now" != "$old_worker" ]
}
# Never a restart: a bad file would leave the program down, with its start limit used up.
load() {
    old_worker=
    [ "$program" != haproxy ] || old_worker=$(worker)
    if systemctl is-active -q "$program"; then
        systemctl reload "$program"
    else
        systemctl reset-failed "$program"
        systemctl enable -q --now "$program"
    fi 2>/dev/null || return 1
    [ -n "$old_worker" ] || return 0
    within 3 has_new_worker && restore_drains
}
