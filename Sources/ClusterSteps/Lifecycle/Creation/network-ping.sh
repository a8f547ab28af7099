# Read-only: tries the given addresses from the test pod $1, and prints the first one that does not answer.
. Lifecycle/Creation/test-pod-process.sh
find_test_pod "$1"
shift

answers() {
    if command -v ping >/dev/null 2>&1; then
        nsenter -t "$test_pod_pid" -n ping -q -c 1 -W 1 "$1" >/dev/null
    else
        # A test pod listens on no port, so a refusal is its answer.
        LC_ALL=C timeout 1 nsenter -t "$test_pod_pid" -n bash --norc -c 'exec 3<>"/dev/tcp/$0/9"' "$1" 2>&1 | grep -q refused
    fi
}

for address; do
    answers "$address" || { echo "$address"; exit; }
done
