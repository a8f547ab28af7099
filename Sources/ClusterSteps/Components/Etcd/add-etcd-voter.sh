# $1 name, $2 peer URL, $3 whether it has to be added.
. Components/Etcd/member-change.sh
set_up_etcdctl "$1"
shift

[ "$3" = is-there ] || change_members 60 member add "$1" --peer-urls="$2" || exit 1
print_members
