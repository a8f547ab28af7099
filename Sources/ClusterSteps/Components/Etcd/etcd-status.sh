# Read-only: the fact `etcd.status`, parsed by EtcdStatus. $1 the folder of certificates.
. Components/Etcd/known-etcd.sh
recall_or_find_etcd "$1"

printf 'via %s\nname %s\ndata %s\nquota %s\n' "$etcdctl_place" "$etcd_name" "$etcd_data" "$etcd_quota"
status=$(run_etcdctl -w json endpoint status)
printf 'status %s\n' "$status"
# A missing answer is a finding about etcd only if etcdctl can be started at all.
[ -n "$status" ] || run_etcdctl version >/dev/null || { exit_if_ended; exit 45; }
case $status in *'"leader":'*) ;; *) exit 0 ;; esac
printf 'members '
run_etcdctl -w json member list
# If both etcd and etcdctl are 3.4 or later, the status has the applied index, and every alarm is among its errors.
case $status in *'"errors":'*) ;; *'"raftAppliedIndex":'*) exit 0 ;; esac
printf '\nalarms '
run_etcdctl -w json alarm list
echo
