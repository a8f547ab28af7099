# $1 id in hex, $2 in decimal as the alarm list has it.
#
# An alarm outlives the member that raised it; if no other member has an alarm, it is disarmed. (CORRUPT keeps all clients
# out until then.)
. Components/Etcd/member-change.sh

again member remove "$1" 2>/dev/null || case $said in
    *'member not found'*) ;;
    *) printf '%s\n' "$said" >&2; exit 1 ;;
esac
alarms=$(E -w json alarm list | tr -d '\n')
if [ "$(printf %s "$alarms" | grep -o '"memberID":[0-9]*' | sort -u)" = "\"memberID\":$2" ]; then
    E alarm disarm >&2 || exit 1
fi
members
