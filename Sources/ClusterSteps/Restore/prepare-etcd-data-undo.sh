# $1 run: removes the data that it prepared.
. Restore/restored-data.sh

forget "$1"
