# $1 run, $2 attempt, $3 `fast` or `gently`; the packed folder `member` comes on standard input.
#
# If that had only the changed blocks of the database, a second call gets the snapshot: $4 its compressor, $5 the size of the database.
#
# Each attempt has its own folder, because an earlier attempt that lost its connection may still be writing.
# shellcheck disable=SC2174 # only the last folder can be missing
. Components/Etcd/restored-data.sh
require_etcd_data "$1"
shift

# Copies 8 MiB at a time, and waits until they are on disk, so that the live etcd's fsync never queues behind more than that.
in_small_pieces() {
    local counted
    while :; do
        counted=$(LC_ALL=C dd bs=1M count=8 iflag=fullblock 2>&1 >&3) || return 1
        sync -f "$part"
        case $counted in 8+0*) sleep 0.1 ;; *) return 0 ;; esac
    done 3>&1
}

# The same values. The next script verifies the SHA-256 of the result.
receive_database() {
    local db block
    locate_restored_data "$1"; part=$restored_data.part-$2; db=$part/member/snap/db
    if [ "$3" = gently ]; then nice "$4" -dc | in_small_pieces; else "$4" -dc; fi >"$db" || return 1
    truncate -s "$5" -- "$db" || return 1
    for block in "$part"/blocks/*; do
        [ ! -f "$block" ] || dd if="$block" of="$db" bs=1M seek="${block##*/}" conv=notrunc status=none || return 1
    done
    rm -r -- "$part/blocks"
}

umask 077
[ -z "${4-}" ] || { receive_database "$@"; exit; }
remove_restored_data rehearsal; remove_restored_data "$1"; part=$restored_data.part-$2
mkdir -p -m 0700 -- "$part" || exit 1
if [ "$3" = gently ]; then
    nice gzip -dc | in_small_pieces | tar --extract --file=- --directory="$part" --no-same-owner
else
    tar --extract --gzip --directory="$part" --no-same-owner
fi
