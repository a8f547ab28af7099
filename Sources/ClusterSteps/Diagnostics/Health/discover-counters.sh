# Read-only: the discovery `found_counters`, the first sample for etcd-activity.sh.
. Components/Etcd/etcd-counters.sh
find_etcd_metrics "$1"
counters
