# Read-only: the fact `etcd.status`, parsed by EtcdStatus.
. Components/Etcd/known-etcd.sh

recall_etcd || { find_installation; find_client; }
printf 'via %s\nname %s\ndata %s\nquota %s\n' "$via" "$name" "$data" "$etcd_quota"
s=$(E -w json endpoint status); printf 'status %s\n' "$s"
# A missing answer is a finding about etcd only if etcdctl can be started at all.
[ -n "$s" ] || E version >/dev/null || { exit_if_ended; exit 45; }
case $s in *'"leader":'*) ;; *) exit 0 ;; esac
printf 'members '; E -w json member list
# If both etcd and etcdctl are 3.4 or later, the status has the applied index, and every alarm is among its errors.
case $s in *'"errors":'*) ;; *'"raftAppliedIndex":'*) exit 0 ;; esac
printf '\nalarms '; E -w json alarm list
echo
