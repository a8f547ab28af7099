# Disarms every alarm of a restored etcd, whichever member it names.
. Components/Etcd/etcd-client.sh
set_up_etcdctl "$1"

run_etcdctl alarm disarm >/dev/null
