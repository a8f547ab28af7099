# Takes away only what the run $1 put there.
. Components/Etcd/restored-data.sh

! running || { echo 'etcd runs on the restored data' >&2; exit 1; }
withdraw "$1"
