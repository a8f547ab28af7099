# $1 is the run.
#
# Move the WAL first, because data without a WAL would look like a member that has lost its WAL.
. Components/Etcd/restored-data.sh

! running || { echo 'etcd still runs' >&2; exit 1; }
beside "$1"
if [ ! -e "$data/member/$mark" ]; then
    [ ! -e "$data/member" ] || { echo "$data/member exists; it has to be set aside first" >&2; exit 1; }
    [ -e "$new/member/$mark" ] || { echo "there is no prepared data in $new" >&2; exit 1; }
    if [ -n "$log" ] && [ ! -e "$wal/$logmark" ]; then
        if [ -d "$wal" ] && ! rmdir -- "$wal"; then
            echo "$wal is not empty; it has to be set aside first" >&2; exit 1
        fi
        mv -T -- "$log" "$wal" && sync -f "$wal/.." || exit 1
    fi
    mv -T -- "$new/member" "$data/member" || exit 1
fi
forget "$1"
! command -v restorecon >/dev/null || restorecon -R "$data" ${wal:+"$wal"} 2>/dev/null
sync -f "$data"
