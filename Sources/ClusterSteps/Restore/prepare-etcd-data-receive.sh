# $1 run, $2 attempt; the packed folder `member` comes on standard input.
#
# Each attempt has a folder of its own: one whose link was lost may still be at it.
# shellcheck disable=SC2174 # only the last folder can be missing
. Restore/restored-data.sh

umask 077; forget "$1"; part=$new.part-$2
mkdir -p -m 0700 -- "$part" && tar --extract --gzip --directory="$part" --no-same-owner || exit 1
