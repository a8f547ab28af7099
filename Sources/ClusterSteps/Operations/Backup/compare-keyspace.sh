# $1 revision, $2 time limit; prints the hash of all keys at that revision.
. Components/Etcd/known-etcd.sh

recall_or_find_etcd
LIMIT=$2; E -w json endpoint hashkv --rev="$1"
