# Sets `pid` to a process of this node's test pod.
. Basics/shell-basics.sh
pid=$(grep -lzs '^HOSTNAME=rollbook-network-' /proc/[0-9]*/environ | head -n 1 | cut -d/ -f3)
[ -n "$pid" ] || fail 'its test pod does not run'
