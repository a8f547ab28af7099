# Talks to HAProxy through its admin socket, also if it runs in a container.
#
#   find_haproxy CONFIGURATION    comes first. `haproxy_problem` is empty, or a word of HAProxyServers for why it cannot be asked
#   ask_haproxy COMMAND           prints the answer
#
# `held_servers` has a note for each server that a run took out of service, named `BACKEND,SERVER`.
# Sets: LC_ALL contained_haproxy_pids haproxy_client haproxy_pids haproxy_problem haproxy_root haproxy_socket haproxy_workers
# Sets: held_servers stats_sockets
. Components/LoadBalancer/haproxy-files.sh
held_servers=/var/lib/rollbook-host/held

find_haproxy() {
    local files pid
    export LC_ALL=C
    find_haproxy_processes
    haproxy_root=
    if [ -n "$haproxy_pids" ] || ! find_socket_in_container; then
        files=
        for pid in $haproxy_pids; do
            [ -n "$files" ] || files=$(haproxy_files_of "$pid")
        done
        find_haproxy_socket "${files:-$1}"
    fi
    find_haproxy_client
    haproxy_problem=$(problem_of_haproxy)
}
find_haproxy_processes() {
    local process program pid parent
    haproxy_pids=
    contained_haproxy_pids=
    for process in /proc/[0-9]*; do
        read -r program 2>/dev/null <"$process/comm" && [ "$program" = haproxy ] || continue
        if [ "$process/ns/pid" -ef /proc/self/ns/pid ] || [ "$(readlink "$process/ns/pid")" = "$(readlink /proc/self/ns/pid)" ]; then
            haproxy_pids="$haproxy_pids ${process##*/}"
        else
            contained_haproxy_pids="$contained_haproxy_pids ${process##*/}"
        fi
    done
    haproxy_workers=0
    for pid in $haproxy_pids; do
        read -r _ _ _ parent _ 2>/dev/null <"/proc/$pid/stat" || continue
        case "$haproxy_pids " in *" $parent "*) haproxy_workers=$((haproxy_workers + 1)) ;; esac
    done
}
find_socket_in_container() {
    local pid
    for pid in $contained_haproxy_pids; do
        haproxy_root=/proc/$pid/root
        find_haproxy_socket "$(haproxy_files_of "$pid")"
        [ -e "$haproxy_socket" ] || continue
        haproxy_pids=" $pid"
        return 0
    done
    haproxy_root=
    return 1
}
# PLACES: files and folders below `haproxy_root`.
find_haproxy_socket() {
    stats_sockets=$(for place in $1; do
        place=$haproxy_root$place
        [ ! -d "$place" ] || place="$place/*.cfg"
        for file in $place; do
            sed -n 's/^[[:space:]]*stats[[:space:]][[:space:]]*socket[[:space:]][[:space:]]*\([^#]*\).*/\1/p' "$file" 2>/dev/null
        done
    done | tr -d '"')
    haproxy_socket=$(printf '%s\n' "$stats_sockets" | grep -E '[[:space:]]level[[:space:]]+admin([[:space:]]|$)' |
        sed -n 's#^\(unix@\)*\(/[^[:space:]]*\).*#\2#p' | head -n 1)
    [ -z "$haproxy_socket" ] || haproxy_socket=$haproxy_root$haproxy_socket
}
find_haproxy_client() {
    haproxy_client=
    if command -v socat >/dev/null 2>&1; then haproxy_client=socat
    elif perl -MSocket -e 1 >/dev/null 2>&1; then haproxy_client=perl
    elif python3 -c 'import socket' >/dev/null 2>&1; then haproxy_client=python3
    elif [ -x /usr/libexec/platform-python ]; then haproxy_client=/usr/libexec/platform-python
    elif nc -h 2>&1 | grep -q -e '-U'; then haproxy_client=nc
    fi
}
problem_of_haproxy() {
    if [ -z "$haproxy_pids" ]; then
        if [ -n "$contained_haproxy_pids" ]; then echo container
        elif command -v haproxy >/dev/null 2>&1; then echo stopped
        elif command -v nginx >/dev/null 2>&1; then echo nginx
        else echo absent
        fi
    elif [ -z "$stats_sockets" ]; then echo socket
    elif [ -z "$haproxy_socket" ]; then echo level
    elif [ ! -e "$haproxy_socket" ]; then echo gone
    elif [ -z "$haproxy_client" ]; then echo client
    fi
}

ask_haproxy() {
    case $haproxy_client in
    socat) printf '%s\n' "$1" | timeout 3 socat -t3 - "UNIX-CONNECT:$haproxy_socket" ;;
    nc) printf '%s\n' "$1" | timeout 3 nc -U "$haproxy_socket" ;;
    perl) timeout 3 perl -MSocket -e '
        socket(S, AF_UNIX, SOCK_STREAM, 0) && connect(S, pack_sockaddr_un($ARGV[0])) or die "$!\n";
        syswrite(S, "$ARGV[1]\n") or die "$!\n";
        while (sysread(S, $part, 65536)) { print $part }' "$haproxy_socket" "$1" ;;
    *) timeout 3 "$haproxy_client" -c 'import socket, sys
link = socket.socket(socket.AF_UNIX)
link.connect(sys.argv[1])
link.sendall((sys.argv[2] + "\n").encode())
while True:
    part = link.recv(65536)
    if not part: break
    sys.stdout.buffer.write(part)' "$haproxy_socket" "$1" ;;
    esac
}
