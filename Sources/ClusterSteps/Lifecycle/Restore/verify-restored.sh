# Prints etcd's revision and its number of keys.
. Components/Etcd/etcd-access.sh

LIMIT=60s; E -w json get '' --prefix --limit=1 | tr -d '\n'
