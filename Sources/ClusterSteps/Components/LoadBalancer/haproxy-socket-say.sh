# Sends one command and prints the answer; exits with 1 when there is none.
. Components/LoadBalancer/haproxy-socket.sh

[ -z "$problem" ] || { echo "HAProxy cannot be asked: $problem" >&2; exit 1; }
ask "$1"
