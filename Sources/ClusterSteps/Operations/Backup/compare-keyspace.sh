# $1 revision, $2 time limit; prints the hash of all keys at that revision.
. Components/Etcd/known-etcd.sh
recall_or_find_etcd "$1"
shift

etcdctl_timeout=$2; run_etcdctl -w json endpoint hashkv --rev="$1"
