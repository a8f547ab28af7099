# $1 where the old data is; it stays there when etcd runs on other data meanwhile.
#
# Removes what a restore of the same run had started to put in its place: that data has the run's marker, and is in the backup.
. Components/Etcd/restored-data.sh
require_etcd_data "$1"
shift

aside=$1; run=${aside##*.before-}; [ -e "$aside" ] || exit 0
! is_etcd_running || exit 0
withdraw_restored_data "$run" || exit 1
if [ -e "$etcd_data/member" ]; then echo "$etcd_data/member exists; the old data stays at $aside" >&2; exit 1; fi
old=$etcd_wal.before-$run
if [ -n "$etcd_wal" ] && [ -e "$old" ]; then
    [ ! -d "$etcd_wal" ] || rmdir -- "$etcd_wal" || exit 1
    mv -T -- "$old" "$etcd_wal" || exit 1
fi
case $aside in
"$etcd_data"/.before-*)
    [ ! -e "$aside/member" ] || mv -T -- "$aside/member" "$etcd_data/member" || exit 1
    rmdir -- "$aside" || exit 1 ;;
*)
    [ ! -d "$etcd_data" ] || rmdir -- "$etcd_data" || exit 1
    mv -T -- "$aside" "$etcd_data" || exit 1 ;;
esac
sync -f "$etcd_data/.."
