# Read-only: the fact `host.etcd-disk`, parsed by EtcdDiskLatency. $1 the folder of kubernetes.
. Components/Etcd/etcd-metrics.sh
find_etcd_metrics "$1"

echo '[metrics]'
etcd_metrics | grep -E '^etcd_disk_(wal_fsync|backend_commit)_duration_seconds_bucket'
echo '[end]'
