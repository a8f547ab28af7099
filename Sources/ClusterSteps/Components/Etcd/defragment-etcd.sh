# Defragments this member. $1 the timeout, $2 the members that may lead instead, in hex.
#
# After the timeout etcd continues, so the script does not ask again, but waits until etcd answers. etcd answers no probe meanwhile,
# and the kubelet restarts kubeadm's etcd after 80 s.
# Sets: status
. Basics/shell-basics.sh
. Components/Etcd/etcd-client.sh
set_up_etcdctl "$1"
shift
defrag_timeout=$1
others=$2

# KEY: prints that number of `status`.
number() { printf '%s' "$status" | sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"; }
# Sets `status`, and fails if etcd does not answer.
read_status() {
    status=$(run_etcdctl -w json endpoint status | tr -d '\n')
    [ -n "$(number dbSize)" ]
}
leads() { [ -n "$(number leader)" ] && [ "$(number leader)" = "$(number member_id)" ]; }
was_restarted() {
    local now
    now=$(print_etcd_pid 2>/dev/null)
    [ -n "$now" ] && [ "$now" != "$etcd_pid" ]
}

read_status || fail 'its etcd does not answer'
printf 'before %s\n' "$status"
if [ -d "$etcd_data" ] && [ "$(($(stat -f -c '%a * %S' "$etcd_data")))" -lt "$(number dbSize)" ]; then
    fail "less space is free at $etcd_data than the database has, which is written a second time"
fi
if leads && [ -n "$others" ]; then
    etcdctl_timeout=20s
    for member in $others; do run_etcdctl move-leader "$member" >/dev/null 2>&1 && break; done
    read_status
    ! leads || fail 'it leads, and no other member takes over'
    echo 'handed over'
fi

etcdctl_timeout=$defrag_timeout
if ! said=$(run_etcdctl defrag 2>&1); then
    case $said in
    *'deadline exceeded'* | *'timed out'*) ;;
    *) fail "$(printf '%s\n' "$said" | grep -v 'command terminated with exit code' | tail -n 1)" ;;
    esac
fi

etcdctl_timeout=5s
tries=0
until was_restarted || read_status; do
    tries=$((tries + 1))
    [ "$tries" -lt 120 ] || fail 'its etcd does not answer again'
    sleep 2
done
! was_restarted ||
    fail 'etcd was started again before it was done: for a database of this size the livenessProbe in its manifest gives up too early'
printf 'after %s\n' "$status"
