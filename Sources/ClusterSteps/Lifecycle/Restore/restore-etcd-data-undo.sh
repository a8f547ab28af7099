# Removes only the data that the run $1 put in place.
. Components/Etcd/restored-data.sh
require_etcd_data "$1"
shift

! is_etcd_running || { echo 'etcd runs on the restored data' >&2; exit 1; }
withdraw_restored_data "$1"
