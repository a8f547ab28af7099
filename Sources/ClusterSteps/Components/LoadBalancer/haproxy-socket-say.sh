# Sends one command and prints the answer; exits with 1 when there is none.
. Components/LoadBalancer/haproxy-socket.sh
find_haproxy "$1"
shift

[ -z "$haproxy_problem" ] || { echo "HAProxy cannot be asked: $haproxy_problem" >&2; exit 1; }
ask_haproxy "$1"
