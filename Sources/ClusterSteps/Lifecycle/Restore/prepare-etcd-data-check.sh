# $1 run, $2 attempt, $3 SHA-256 of the database; $4 the revision at which it starts, or nothing in a rehearsal.
# shellcheck disable=SC2174 # only the last folder can be missing
. Components/Etcd/restored-data.sh
require_etcd_data "$1"
shift

umask 077; locate_restored_data "$1"; part=$restored_data.part-$2; db=$part/member/snap/db
# openssl uses the processor's SHA instructions, and Debian's sha256sum does not.
digest=$(openssl dgst -sha256 -r <"$db" 2>/dev/null) || digest=$(sha256sum <"$db")
[ "${digest%% *}" = "$3" ] || { echo 'the database is not what was sent' >&2; exit 1; }
# The next restore must start above this revision, even from another admin machine and when etcd's data is gone.
if [ -n "${4-}" ]; then
    note=/var/lib/rollbook-host/restored-revision
    mkdir -p -- "${note%/*}" && echo "$4" >"$note.new" && sync "$note.new" && mv -T -- "$note.new" "$note" || exit 1
fi
if [ -n "$restored_wal" ]; then
    mkdir -p -m 0700 -- "$restored_wal" && cp -- "$part"/member/wal/* "$restored_wal" && rm -rf -- "$part/member/wal" || exit 1
    : >"$restored_wal/$wal_marker"; chmod -R go= "$restored_wal"
    [ ! -e "$etcd_data" ] || chown -R --reference="$etcd_data" "$restored_wal" || exit 1
    sync -f "$restored_wal"
fi
printf '%s %s\n' "$(stat -c %s "$db")" "$3" >"$part/member/$data_marker"; chmod -R go= "$part"
[ ! -e "$etcd_data" ] || chown -R --reference="$etcd_data" "$part" || exit 1
sync -f "$part" && mv -T -- "$part" "$restored_data" && sync -f "$restored_data/.."
