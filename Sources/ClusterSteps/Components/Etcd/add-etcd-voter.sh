# $1 name, $2 peer URL, $3 whether it has to be added.
. Components/Etcd/member-change.sh

[ "$3" = is-there ] || again member add "$1" --peer-urls="$2" || exit 1
members
