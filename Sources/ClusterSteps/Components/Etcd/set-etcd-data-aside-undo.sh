# $1 where the old data is; it stays there when etcd runs on other data meanwhile.
#
# Removes what a restore of the same run had started to put in its place: that data has the run's marker, and is in the backup.
. Components/Etcd/restored-data.sh

aside=$1; run=${aside##*.before-}; [ -e "$aside" ] || exit 0
! running || exit 0
withdraw "$run" || exit 1
if [ -e "$data/member" ]; then echo "$data/member exists; the old data stays at $aside" >&2; exit 1; fi
old=$wal.before-$run
if [ -n "$wal" ] && [ -e "$old" ]; then
    [ ! -d "$wal" ] || rmdir -- "$wal" || exit 1
    mv -T -- "$old" "$wal" || exit 1
fi
case $aside in
"$data"/.before-*)
    [ ! -e "$aside/member" ] || mv -T -- "$aside/member" "$data/member" || exit 1
    rmdir -- "$aside" || exit 1 ;;
*)
    [ ! -d "$data" ] || rmdir -- "$data" || exit 1
    mv -T -- "$aside" "$data" || exit 1 ;;
esac
sync -f "$data/.."
