# Read-only: the fact `etcd.status`, parsed by EtcdStatus.
. Components/Etcd/etcd-access.sh

printf 'via %s\nname %s\ndata %s\nquota %s\n' "$via" "$name" "$data" "$(flag quota-backend-bytes)"
s=$(E -w json endpoint status | tr -d '\n'); printf 'status %s\n' "$s"
# A missing answer is a finding about etcd only if etcdctl can be started at all.
[ -n "$s" ] || E version >/dev/null || { exit_if_ended; exit 45; }
case $s in *'"leader":'*)
    printf 'members %s\n' "$(E -w json member list | tr -d '\n')"
    printf 'alarms %s\n' "$(E -w json alarm list | tr -d '\n')" ;;
esac
