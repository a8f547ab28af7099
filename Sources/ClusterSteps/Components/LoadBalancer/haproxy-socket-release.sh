# Puts a server back into service, and removes the note only then; $1 `BACKEND/SERVER`.
. Components/LoadBalancer/haproxy-socket.sh

[ -z "$problem" ] || { echo "HAProxy cannot be asked: $problem" >&2; exit 1; }
said=$(ask "set server $1 state ready") || exit 1
[ -n "$said" ] || rm -f -- "$held/$(printf %s "$1" | tr / ,)"
printf '%s\n' "$said"
