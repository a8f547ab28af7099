# Read-only: the fact `loadbalancer.backends`, parsed by HAProxyServers.
. Components/LoadBalancer/haproxy-socket.sh

echo '[problem]'; echo "$problem"
echo '[client]'; echo "$client"
echo '[root]'; echo "$root"
echo '[workers]'; echo "$workers"
echo '[state]'; [ -n "$problem" ] || ask 'show servers state' 2>&1
echo '[stat]'; [ -n "$problem" ] || ask 'show stat' 2>&1
echo '[held]'; for f in "$held"/*; do [ ! -f "$f" ] || echo "${f##*/} $(cat "$f")"; done
echo '[end]'
