# $1 run: removes the data that it prepared.
. Components/Etcd/restored-data.sh
require_etcd_data "$1"
shift

remove_restored_data "$1"
