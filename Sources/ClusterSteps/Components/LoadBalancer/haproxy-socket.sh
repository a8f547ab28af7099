# Talks to HAProxy through its admin socket, also if it runs in a container.
#
#   find_haproxy CONFIGURATION    comes first. `haproxy_problem` is empty, or a word of HAProxyServers for why it cannot be asked
#   ask_haproxy COMMAND           prints the answer
#
# `held_servers` has a note for each server that a run took out of service, named `BACKEND,SERVER`.
# Reads: contained_processes own_processes
# Sets: LC_ALL haproxy_client haproxy_problem haproxy_root haproxy_socket haproxy_workers held_servers stats_sockets
. Components/LoadBalancer/haproxy-files.sh
. Components/LoadBalancer/program-processes.sh
held_servers=/var/lib/rollbook-host/held

find_haproxy() {
    export LC_ALL=C
    find_processes_of haproxy
    count_haproxy_workers
    haproxy_root=
    if [ -n "$own_processes" ] || ! find_socket_in_container; then
        find_own_socket "$1"
    fi
    find_haproxy_client
    haproxy_problem=$(problem_of_haproxy)
}
count_haproxy_workers() {
    local process parent
    haproxy_workers=0
    for process in $own_processes; do
        read -r _ _ _ parent _ 2>/dev/null <"$process/stat" || continue
        case "$own_processes " in *"/$parent "*) haproxy_workers=$((haproxy_workers + 1)) ;; esac
    done
}
# FILE, for a HAProxy that does not run.
find_own_socket() {
    local files
    files=$(files_of_own_haproxy)
    find_haproxy_socket "${files:-$1}"
}
find_socket_in_container() {
    local process
    for process in $contained_processes; do
        haproxy_root=$process/root
        find_haproxy_socket "$(haproxy_files_of "$process")"
        [ ! -e "$haproxy_socket" ] || return 0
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
    if [ -z "$own_processes" ] && [ -z "$haproxy_root" ]; then
        if [ -n "$contained_processes" ]; then echo container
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
