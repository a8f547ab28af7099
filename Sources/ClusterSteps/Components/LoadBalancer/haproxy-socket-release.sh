# Puts a server back into service, and removes the note only then; $1 `BACKEND/SERVER`.
. Components/LoadBalancer/haproxy-socket.sh
find_haproxy "$1"
shift

[ -z "$haproxy_problem" ] || { echo "HAProxy cannot be asked: $haproxy_problem" >&2; exit 1; }
said=$(ask_haproxy "set server $1 state ready") || exit 1
[ -n "$said" ] || rm -f -- "$held_servers/$(printf %s "$1" | tr / ,)"
printf '%s\n' "$said"
