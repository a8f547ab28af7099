# $1 id in hex, $2 in decimal as the alarm list has it.
#
# An alarm outlives the member that raised it; if no other member has an alarm, it is disarmed. (CORRUPT keeps all clients
# out until then.)
. Components/Etcd/member-change.sh
set_up_etcdctl "$1"
shift

change_members 60 member remove "$1" 2>/dev/null || case $etcdctl_said in
    *'member not found'*) ;;
    *) printf '%s\n' "$etcdctl_said" >&2; exit 1 ;;
esac
alarms=$(run_etcdctl -w json alarm list | tr -d '\n')
if [ "$(printf %s "$alarms" | grep -o '"memberID":[0-9]*' | sort -u)" = "\"memberID\":$2" ]; then
    run_etcdctl alarm disarm >&2 || exit 1
fi
print_members
