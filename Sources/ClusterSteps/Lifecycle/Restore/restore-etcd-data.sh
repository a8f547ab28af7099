# $1 is the run.
#
# Move the WAL first, because data without a WAL would look like a member that has lost its WAL.
. Components/Etcd/restored-data.sh
require_etcd_data "$1"
shift

! is_etcd_running || { echo 'etcd still runs' >&2; exit 1; }
locate_restored_data "$1"
if [ ! -e "$etcd_data/member/$data_marker" ]; then
    [ ! -e "$etcd_data/member" ] || { echo "$etcd_data/member exists; it has to be set aside first" >&2; exit 1; }
    [ -e "$restored_data/member/$data_marker" ] || { echo "there is no prepared data in $restored_data" >&2; exit 1; }
    if [ -n "$restored_wal" ] && [ ! -e "$etcd_wal/$wal_marker" ]; then
        if [ -d "$etcd_wal" ] && ! rmdir -- "$etcd_wal"; then
            echo "$etcd_wal is not empty; it has to be set aside first" >&2; exit 1
        fi
        mv -T -- "$restored_wal" "$etcd_wal" && sync -f "$etcd_wal/.." || exit 1
    fi
    mv -T -- "$restored_data/member" "$etcd_data/member" || exit 1
fi
remove_restored_data "$1"
! command -v restorecon >/dev/null || restorecon -R "$etcd_data" ${etcd_wal:+"$etcd_wal"} 2>/dev/null
sync -f "$etcd_data"
