# Notes who did it, then takes a server out of service; $1 `BACKEND/SERVER`, $2 the run, $3 `drain` or `maint`.
. Components/LoadBalancer/haproxy-socket.sh
. Basics/file-writing.sh
find_haproxy "$1"
shift

[ -z "$haproxy_problem" ] || { echo "HAProxy cannot be asked: $haproxy_problem" >&2; exit 1; }
mark=$held_servers/$(printf %s "$1" | tr / ,)
printf '%s\n' "$2" | replace "$mark" 644 || exit 1
said=$(ask_haproxy "set server $1 state $3") || exit 1
[ -z "$said" ] || rm -f -- "$mark"
printf '%s\n' "$said"
