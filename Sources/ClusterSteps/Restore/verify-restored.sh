# Prints etcd's revision and its number of keys.
. Etcd/etcd-access.sh

LIMIT=60s; E -w json get '' --prefix --limit=1 | tr -d '\n'
