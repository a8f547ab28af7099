# $1 the next leader, in hex.
. Components/Etcd/etcd-access.sh

E move-leader "$1" >&2
