# $1 run: prints the mark of its prepared data, or removes what is incomplete.
. Components/Etcd/restored-data.sh
require_etcd_data "$1"
shift

locate_restored_data "$1"; cat -- "$restored_data/member/$data_marker" 2>/dev/null || remove_restored_data "$1"
