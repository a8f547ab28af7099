# Where a restore creates a member's data: next to the old data, in the same file system, so that a rename puts it in place.
#
# A separate log (`--wal-dir`) is created next to the old log. Both get a marker with the run's name, and only marked data may be
# replaced or removed. In the log, the marker has a name that etcd silently ignores (`checkWalNames`).
#
#   require_etcd_data KUBERNETES    comes first, in place of `find_etcd_installation`
#   locate_restored_data RUN        sets `restored_data` to where the folder `member` is made, and `restored_wal` for a separate log
#   remove_restored_data RUN        removes what was made there
#   withdraw_restored_data RUN      also removes the new data if it has already replaced the old data
# Reads: etcd_data etcd_wal
# Sets: data_marker restored_data restored_wal wal_marker
. Basics/mount-points.sh
. Basics/shell-basics.sh
. Components/Etcd/etcd-process.sh

require_etcd_data() {
    find_etcd_installation "$1"
    [ -n "$etcd_data" ] || fail 'it is not known where its etcd keeps its data'
}
locate_restored_data() {
    if is_mount_point "$etcd_data"; then restored_data=$etcd_data/.restore-$1; else restored_data=$etcd_data.restore-$1; fi
    restored_wal=${etcd_wal:+"$etcd_wal.restore-$1"}
    data_marker=.rollbook-restored-$1
    wal_marker=rollbook-restored-$1.tmp
}
remove_restored_data() {
    locate_restored_data "$1"
    # A run that the release fc2b03d began keeps its archive there, and always unpacks inside the data directory.
    rm -rf -- /var/lib/rollbook-host/restore/"$1".* "$etcd_data/.restore-$1"
    rm -rf -- "$restored_data" "$restored_data".part-* ${restored_wal:+"$restored_wal"}
}
withdraw_restored_data() {
    remove_restored_data "$1" || return 1
    if [ -e "$etcd_data/member/$data_marker" ]; then
        mv -T -- "$etcd_data/member" "$restored_data" || return 1
        rm -rf -- "$restored_data" || return 1
    fi
    if [ -n "$restored_wal" ] && [ -e "$etcd_wal/$wal_marker" ]; then
        mv -T -- "$etcd_wal" "$restored_wal" || return 1
        rm -rf -- "$restored_wal" || return 1
    fi
    [ ! -d "$etcd_data" ] || sync -f "$etcd_data"
}
