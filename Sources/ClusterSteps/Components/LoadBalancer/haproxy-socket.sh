# The functions; `held` is where notes on servers that a run took out of service are kept, as `BACKEND,SERVER`.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
config=$1; shift; held=/var/lib/rollbook-host/held; problem=; socket=; client=; files=; pids=; workers=0; boxes=; root=
export LC_ALL=C
for d in /proc/[0-9]*; do
    if read -r c 2>/dev/null <"$d/comm" && [ "$c" = haproxy ]; then
        if [ ! "$d/ns/pid" -ef /proc/self/ns/pid ] && [ "$(readlink "$d/ns/pid")" != "$(readlink /proc/self/ns/pid)" ]; then
            boxes="$boxes ${d##*/}"
            continue
        fi
        pids="$pids ${d##*/}"
        [ -n "$files" ] || files=$(tr '\0' '\n' 2>/dev/null <"$d/cmdline" | sed -n '/^-f$/{n;p;}')
    fi
done
for p in $pids; do
    read -r _ _ _ parent _ 2>/dev/null <"/proc/$p/stat" || continue
    case "$pids " in *" $parent "*) workers=$((workers + 1)) ;; esac
done
look() {
    sockets=$(for place in $files; do
        place=$root$place; [ ! -d "$place" ] || place="$place/*.cfg"
        for file in $place; do
            sed -n 's/^[[:space:]]*stats[[:space:]][[:space:]]*socket[[:space:]][[:space:]]*\([^#]*\).*/\1/p' "$file" 2>/dev/null
        done
    done | tr -d '"')
    socket=$(printf '%s\n' "$sockets" | grep -E '[[:space:]]level[[:space:]]+admin([[:space:]]|$)' \
        | sed -n 's#^\(unix@\)*\(/[^[:space:]]*\).*#\2#p' | head -n 1)
    [ -z "$socket" ] || socket=$root$socket
}
if [ -z "$pids" ]; then
    for p in $boxes; do
        root=/proc/$p/root; files=$(tr '\0' '\n' 2>/dev/null <"/proc/$p/cmdline" | sed -n '/^-f$/{n;p;}')
        look; [ ! -e "$socket" ] || { pids=" $p"; break; }
    done
    [ -n "$pids" ] || { root=; files=; }
fi
[ -n "$root" ] || { files=${files:-$config}; look; }
if command -v socat >/dev/null 2>&1; then client=socat
elif perl -MSocket -e 1 >/dev/null 2>&1; then client=perl
elif python3 -c 'import socket' >/dev/null 2>&1; then client=python3
elif [ -x /usr/libexec/platform-python ]; then client=/usr/libexec/platform-python
elif nc -h 2>&1 | grep -q -e '-U'; then client=nc
fi
if [ -z "$pids" ]; then
    problem=stopped
    if ! command -v haproxy >/dev/null 2>&1; then
        problem=absent; ! command -v nginx >/dev/null 2>&1 || problem=nginx
    fi
    [ -z "$boxes" ] || problem=container
elif [ -z "$sockets" ]; then problem=socket
elif [ -z "$socket" ]; then problem=level
elif [ ! -e "$socket" ]; then problem=gone
elif [ -z "$client" ]; then problem=client
fi
ask() {
    case $client in
    socat) printf '%s\n' "$1" | timeout 3 socat -t3 - "UNIX-CONNECT:$socket" ;;
    nc) printf '%s\n' "$1" | timeout 3 nc -U "$socket" ;;
    perl) timeout 3 perl -MSocket -e '
        socket(S, AF_UNIX, SOCK_STREAM, 0) && connect(S, pack_sockaddr_un($ARGV[0])) or die "$!\n";
        syswrite(S, "$ARGV[1]\n") or die "$!\n";
        while (sysread(S, $part, 65536)) { print $part }' "$socket" "$1" ;;
    *) timeout 3 "$client" -c 'import socket, sys
link = socket.socket(socket.AF_UNIX)
link.connect(sys.argv[1])
link.sendall((sys.argv[2] + "\n").encode())
while True:
    part = link.recv(65536)
    if not part: break
    sys.stdout.buffer.write(part)' "$socket" "$1" ;;
    esac
}
