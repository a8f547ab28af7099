# Read-only: the fact `loadbalancer.backends`, parsed by HAProxyServers.
. Components/LoadBalancer/haproxy-socket.sh
find_haproxy "$1"

echo '[problem]'; echo "$haproxy_problem"
echo '[client]'; echo "$haproxy_client"
echo '[root]'; echo "$haproxy_root"
echo '[workers]'; echo "$haproxy_workers"
echo '[state]'; [ -n "$haproxy_problem" ] || ask_haproxy 'show servers state' 2>&1
echo '[stat]'; [ -n "$haproxy_problem" ] || ask_haproxy 'show stat' 2>&1
echo '[held]'; for f in "$held_servers"/*; do [ ! -f "$f" ] || echo "${f##*/} $(cat "$f")"; done
echo '[end]'
