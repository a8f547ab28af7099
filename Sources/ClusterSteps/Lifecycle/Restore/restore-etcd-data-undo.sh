# Removes only the data that the run $1 put in place.
. Components/Etcd/restored-data.sh

! running || { echo 'etcd runs on the restored data' >&2; exit 1; }
withdraw "$1"
