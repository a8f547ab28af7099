# $1 run: removes the data that it prepared.
. Components/Etcd/restored-data.sh

forget "$1"
