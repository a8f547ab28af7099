# $1 time limit of defrag, $2 members that may lead instead, in hex.
#
# After the timeout etcd continues, so the script does not ask again, but waits until etcd answers. etcd answers no probe meanwhile,
# and the kubelet restarts kubeadm's etcd after 80 s.
. Components/Etcd/etcd-access.sh

defrag_timeout=$1; others=$2
look() { s=$(E -w json endpoint status | tr -d '\n'); }
number() { printf '%s' "$s" | sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"; }
leads() { [ -n "$(number leader)" ] && [ "$(number leader)" = "$(number member_id)" ]; }
look; [ -n "$(number dbSize)" ] || { echo 'its etcd does not answer' >&2; exit 1; }
printf 'before %s\n' "$s"
if [ -d "$data" ] && [ "$(($(stat -f -c '%a * %S' "$data")))" -lt "$(number dbSize)" ]; then
    echo "less space is free at $data than the database has, which is written a second time" >&2; exit 1
fi
if leads && [ -n "$others" ]; then
    LIMIT=20s
    for m in $others; do E move-leader "$m" >/dev/null 2>&1 && break; done
    look; ! leads || { echo 'it leads, and no other member takes over' >&2; exit 1; }
    echo 'handed over'
fi
LIMIT=$defrag_timeout
if ! said=$(E defrag 2>&1); then
    case $said in
    *'deadline exceeded'* | *'timed out'*) ;;
    *) printf '%s\n' "$said" | grep -v 'command terminated with exit code' | tail -n 1 >&2; exit 1 ;;
    esac
fi
restarted() { now=$(process 2>/dev/null); [ -n "$now" ] && [ "$now" != "$pid" ]; }
LIMIT=5s; i=0
until restarted || { look; [ -n "$(number dbSize)" ]; }; do
    i=$((i + 1)); [ "$i" -lt 120 ] || { echo 'its etcd does not answer again' >&2; exit 1; }
    sleep 2
done
if restarted; then
    echo "etcd was started again before it was done: for a database of this size the livenessProbe in its manifest gives up too early" >&2
    exit 1
fi
printf 'after %s\n' "$s"
