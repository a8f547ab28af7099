# $1 run, $2 attempt, $3 `fast` or `gently`; the packed folder `member` comes on standard input.
#
# Each attempt has its own folder, because an earlier attempt that lost its connection may still be writing.
# shellcheck disable=SC2174 # only the last folder can be missing
. Components/Etcd/restored-data.sh

# Copies 8 MiB at a time, and waits until they are on disk, so that the live etcd's fsync never queues behind more than that.
in_small_pieces() {
    while :; do
        counted=$(LC_ALL=C dd bs=1M count=8 iflag=fullblock 2>&1 >&3) || return 1
        sync -f "$part"
        case $counted in 8+0*) sleep 0.1 ;; *) return 0 ;; esac
    done 3>&1
}

umask 077; forget rehearsal; forget "$1"; part=$new.part-$2
mkdir -p -m 0700 -- "$part" || exit 1
if [ "$3" = gently ]; then
    nice gzip -dc | in_small_pieces | tar --extract --file=- --directory="$part" --no-same-owner
else
    tar --extract --gzip --directory="$part" --no-same-owner
fi
