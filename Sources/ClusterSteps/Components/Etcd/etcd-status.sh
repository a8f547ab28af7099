# Read-only: the fact `etcd.status`, parsed by EtcdStatus.
. Components/Etcd/known-etcd.sh
. Components/Etcd/etcd-gateway.sh

# Fails unless the member has a leader and no errors, and lists the members with quorum, as etcdctl does.
print_from_gateway() {
    status=$(ask_gateway maintenance/status) || return 1
    case $status in *'"errors":'*) return 1 ;; *'"leader":'*) ;; *) return 1 ;; esac
    members=$(ask_gateway cluster/member/list '{"linearizable":true}') || return 1
    printf 'status [{"Endpoint":"%s","Status":%s}]\nmembers %s\n' "$url" "$status" "$members"
}

has_gateway=
recall_or_find_etcd
printf 'via %s\nname %s\ndata %s\nquota %s\n' "$via" "$name" "$data" "$etcd_quota"
if [ -n "$has_gateway" ] && print_from_gateway; then exit 0; fi
s=$(E -w json endpoint status); printf 'status %s\n' "$s"
# A missing answer is a finding about etcd only if etcdctl can be started at all.
[ -n "$s" ] || E version >/dev/null || { exit_if_ended; exit 45; }
case $s in *'"leader":'*) ;; *) exit 0 ;; esac
printf 'members '; E -w json member list
# If both etcd and etcdctl are 3.4 or later, the status has the applied index, and every alarm is among its errors.
case $s in *'"errors":'*) ;; *'"raftAppliedIndex":'*) exit 0 ;; esac
printf '\nalarms '; E -w json alarm list
echo
