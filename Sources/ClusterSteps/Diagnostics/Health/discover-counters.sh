# Read-only: the discovery `found_counters`, the first sample for etcd-activity.sh.
. Components/Etcd/etcd-counters.sh
counters
