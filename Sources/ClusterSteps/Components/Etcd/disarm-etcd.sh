# Looks for CORRUPT (2) once more, and afterwards for any alarm that is raised again.
. Components/Etcd/etcd-client.sh
set_up_etcdctl "$1"

alarms() { run_etcdctl -w json alarm list | tr -d '\n'; }
case $(alarms) in *'"alarm":2'*) echo 'etcd raised the alarm CORRUPT meanwhile' >&2; exit 1 ;; esac
run_etcdctl alarm disarm >/dev/null || exit 1
sleep 2
case $(alarms) in *'"alarm":'*) echo 'etcd raised an alarm again at once' >&2; exit 1 ;; esac
