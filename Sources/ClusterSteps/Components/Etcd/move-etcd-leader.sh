# $1 the next leader, in hex.
. Components/Etcd/etcd-client.sh
set_up_etcdctl "$1"
shift

run_etcdctl move-leader "$1" >&2
