# $1 run: prints the mark of its prepared data, or removes what is incomplete.
. Components/Etcd/restored-data.sh

beside "$1"; cat -- "$new/member/$mark" 2>/dev/null || forget "$1"
