# Read-only: the fact `etcd.status`, parsed by EtcdStatus.
. Components/Etcd/known-etcd.sh
. Components/Etcd/etcd-gateway.sh

# STATUS MEMBERS. Fails unless the member has a leader and no errors.
print_if_healthy() {
    [ $# = 2 ] || return 1
    case $1 in *'"errors":'*) return 1 ;; *'"leader":'*) ;; *) return 1 ;; esac
    printf 'status [{"Endpoint":"%s","Status":%s}]\nmembers %s\n' "$url" "$1" "$2"
}
print_from_gateway() {
    # With this header, a member without a leader refuses at once, and does not wait for quorum.
    answers=$(ask_gateway --header 'Grpc-Metadata-hasleader: true' "$url/v3/maintenance/status" "$url/v3/cluster/member/list") || return 1
    with_lines "$answers" print_if_healthy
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
