# Sets `pid` to a process of the test pod named $1, which runs on this node; takes that value off the arguments.
. Basics/shell-basics.sh
pid=$(grep -lzsxF "HOSTNAME=$1" /proc/[0-9]*/environ | head -n 1 | cut -d/ -f3)
[ -n "$pid" ] || fail "the test pod $1 does not run"
shift
