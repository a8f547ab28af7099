# Read-only: the fact `etcd.status`, parsed by EtcdStatus.
. Components/Etcd/etcd-access.sh

setting quota-backend-bytes
printf 'via %s\nname %s\ndata %s\nquota %s\n' "$via" "$name" "$data" "$v"
s=$(E -w json endpoint status); printf 'status %s\n' "$s"
# A missing answer is a finding about etcd only if etcdctl can be started at all.
[ -n "$s" ] || E version >/dev/null || { exit_if_ended; exit 45; }
case $s in *'"leader":'*)
    printf 'members '; E -w json member list
    printf '\nalarms '; E -w json alarm list
    echo ;;
esac
