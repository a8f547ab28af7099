# $1 the next leader, in hex.
. Etcd/etcd-access.sh

E move-leader "$1" >&2
