# Read-only: pings the given addresses from this node's test pod. Routes to a new node may need some seconds.
# shellcheck disable=SC2154 # the library sets `pid`
. Lifecycle/Creation/test-pod-process.sh
for address; do
    within 30 nsenter -t "$pid" -n ping -q -c 1 -W 1 "$address" >/dev/null ||
        fail "its pod does not reach the pod at $address; check the CNI's ports in the firewall"
done
