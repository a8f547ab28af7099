# $1 run id, $2 the compressors that the admin machine supports, the best first; prints the snapshot.
#
# etcdctl opens FILE.part, writes the snapshot, and syncs the file before renaming it. If FILE.part is a pipe, etcdctl sends every byte,
# then fails at the sync and removes the pipe (etcd 3.4 to 3.6, `v3_snapshot.go`). The pipe is created in a memory file system if there is
# one, so a read-only root does not matter; in the data directory it would take no space. The pipe's name is removed after the first byte,
# so nothing stays behind if a process is killed later. A pipe from an earlier backup is removed only after an hour, because a younger one
# may belong to a backup that is running now.
#
# Earlier releases stored snapshots on the host and could leave one behind, so those are removed.
# shellcheck disable=SC2094 # the pipe is removed while it is open
. Basics/file-reading.sh
. Components/Etcd/known-etcd.sh
. Components/Etcd/etcd-gateway.sh

has_gateway=
recall_or_find_etcd
refuse() { printf '%s\n' "$1" | grep -v 'command terminated with exit code' >&2; exit 1; }
# For a snapshot, etcdctl would wait an hour for a member that does not answer.
if [ -z "$has_gateway" ] || ! (ask_gateway "$url/v3/maintenance/status" >/dev/null); then
    said=$(E endpoint status 2>&1 >/dev/null) || refuse "$said"
fi
run=$1; top=; [ "$via" = host ] || top=/proc/$pid/root
[ ! -e /var/lib/rollbook-host/snapshots ] || rm -rf /var/lib/rollbook-host/snapshots
for old in "$top"/rollbook-2*.db "$top$data"/.rollbook-2*.db; do [ ! -e "$old" ] || rm -f -- "$old"; done
zip='cat'; for p in $2; do
    if command -v "$p" >/dev/null 2>&1; then zip=$p; break; fi
done
case $zip in zstd) zip='zstd -2 -q -c' ;; gzip) zip='gzip -1 -c' ;; esac
file=; for d in /dev/shm /dev /run "" "$data"; do
    ! any_exists "$top$d"/rollbook-2*.part ||
        find "$top$d/" -maxdepth 1 -name 'rollbook-2*.part' -mmin +60 -exec rm -f -- {} + 2>/dev/null || :
    if mkfifo -m 600 -- "$top$d/rollbook-$run.part" 2>/dev/null; then file=$d/rollbook-$run; break; fi
done
[ -n "$file" ] || { echo 'there is no place for a pipe beside etcd' >&2; exit 1; }
pipe=$top$file.part; trap 'rm -f -- "$pipe" "$top$file"' EXIT; trap 'exit 1' HUP INT TERM PIPE
[ "$via" = host ] || chown --reference="/proc/$pid" "$pipe"
exec 3<>"$pipe"; exec 4<"$pipe" 5>"$pipe"; exec 3>&-
# With 1 MiB in the pipe instead of 64 KiB, etcdctl and the compressor seldom wait for each other. 1031 is F_SETPIPE_SZ.
perl -e 'fcntl STDIN, 1031, 1 << 20' <&4 2>/dev/null || :
# The first byte gets a frame of its own, so that the compressor can read all others from the pipe itself, without a copy.
(
    exec 5>&- <&4
    dd bs=1 count=1 2>/dev/null | $zip || exit
    rm -f -- "$pipe"
    exec $zip
) &
exec 4<&-; LIMIT=3600s; said=$(E snapshot save "$file" 2>&1 >/dev/null); exec 5>&-
wait $! || { echo "$zip ended with $?" >&2; exit 1; }
case $said in *"sync $file.part: invalid argument"*) exit 0 ;; esac
refuse "${said:-etcdctl stored the snapshot in place of sending it}"
