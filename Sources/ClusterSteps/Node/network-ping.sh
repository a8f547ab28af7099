# Read-only: pings the given addresses from this node's test pod. Routes to a new node may need some seconds.
. General/shell-basics.sh
pid=$(grep -lzs '^HOSTNAME=rollbook-network-' /proc/[0-9]*/environ | head -n 1 | cut -d/ -f3)
[ -n "$pid" ] || fail 'its test pod does not run'
for address; do
    within 30 nsenter -t "$pid" -n ping -q -c 1 -W 1 "$address" >/dev/null ||
        fail "its pod does not reach the pod at $address; check the CNI's ports in the firewall"
done
