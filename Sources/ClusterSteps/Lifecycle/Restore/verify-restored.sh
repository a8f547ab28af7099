# Prints etcd's revision and its number of keys.
. Components/Etcd/etcd-client.sh
set_up_etcdctl "$1"

etcdctl_timeout=60s; run_etcdctl -w json get '' --prefix --limit=1 | tr -d '\n'
