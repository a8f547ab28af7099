# Defines `find_test_pod NAME`, which finds a process of that pod on this node, or ends the script.
# Sets: test_pod_pid
. Basics/shell-basics.sh
find_test_pod() {
    test_pod_pid=$(grep -lzsxF "HOSTNAME=$1" /proc/[0-9]*/environ | head -n 1 | cut -d/ -f3)
    [ -n "$test_pod_pid" ] || fail "the test pod $1 does not run"
}
