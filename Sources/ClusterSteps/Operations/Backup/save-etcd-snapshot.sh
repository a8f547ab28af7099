# $1 run id, $2 the compressors that the admin machine supports, the best first; prints the snapshot.
#
# etcdctl opens FILE.part, writes the snapshot, and syncs the file before renaming it. If FILE.part is a pipe, etcdctl sends every byte,
# then fails at the sync and removes the pipe (etcd 3.4 to 3.6, `v3_snapshot.go`). The pipe is created in a memory file system if there is
# one, so a read-only root does not matter; in the data directory it would take no space. The pipe's name is removed after the first byte,
# so nothing stays behind if a process is killed later. A pipe from an earlier backup is removed only after an hour, because a younger one
# may belong to a backup that is running now.
#
# Earlier releases stored snapshots on the host and could leave one behind, so those are removed.
# Sets: compressor file pipe
# shellcheck disable=SC2094 # the pipe is removed while it is open
. Basics/file-reading.sh
. Components/Etcd/known-etcd.sh
recall_or_find_etcd "$1"
shift
run=$1
compressors=$2
root=
[ "$etcdctl_place" = host ] || root=/proc/$etcd_pid/root

refuse() {
    printf '%s\n' "$1" | grep -v 'command terminated with exit code' >&2
    exit 1
}
remove_old_snapshots() {
    local old
    [ ! -e /var/lib/rollbook-host/snapshots ] || rm -rf /var/lib/rollbook-host/snapshots
    for old in "$root"/rollbook-2*.db "$root$etcd_data"/.rollbook-2*.db; do [ ! -e "$old" ] || rm -f -- "$old"; done
}
# Sets `compressor` to a command line.
choose_compressor() {
    for compressor in $compressors cat; do
        ! command -v "$compressor" >/dev/null 2>&1 || break
    done
    case $compressor in
    zstd) compressor='zstd -2 -q -c' ;;
    gzip) compressor='gzip -1 -c' ;;
    esac
}
# Sets `file` to the name that etcdctl gets, and `pipe` to where the host has its FILE.part.
make_pipe() {
    local folder
    for folder in /dev/shm /dev /run "" "$etcd_data"; do
        ! any_exists "$root$folder"/rollbook-2*.part ||
            find "$root$folder/" -maxdepth 1 -name 'rollbook-2*.part' -mmin +60 -exec rm -f -- {} + 2>/dev/null || :
        file=$folder/rollbook-$run
        pipe=$root$file.part
        ! mkfifo -m 600 -- "$pipe" 2>/dev/null || return 0
    done
    refuse 'there is no place for a pipe beside etcd'
}

# For a snapshot, etcdctl would wait an hour for a member that does not answer.
said=$(run_etcdctl endpoint status 2>&1 >/dev/null) || refuse "$said"
remove_old_snapshots
choose_compressor
make_pipe
trap 'rm -f -- "$pipe" "$root$file"' EXIT
trap 'exit 1' HUP INT TERM PIPE
[ "$etcdctl_place" = host ] || chown --reference="/proc/$etcd_pid" "$pipe"

# 4 reads the pipe, and 5 keeps it from ending before etcdctl has opened it. Without 3, opening either would wait for the other.
exec 3<>"$pipe"
exec 4<"$pipe" 5>"$pipe"
exec 3>&-
# With 1 MiB in the pipe instead of 64 KiB, etcdctl and the compressor seldom wait for each other. 1031 is F_SETPIPE_SZ.
perl -e 'fcntl STDIN, 1031, 1 << 20' <&4 2>/dev/null || :
# The first byte gets a frame of its own, so that the compressor can read all others from the pipe itself, without a copy.
(
    exec 5>&- <&4
    dd bs=1 count=1 2>/dev/null | $compressor || exit
    rm -f -- "$pipe"
    exec $compressor
) &
exec 4<&-

etcdctl_timeout=3600s
said=$(run_etcdctl snapshot save "$file" 2>&1 >/dev/null)
exec 5>&-
wait $! || refuse "$compressor ended with $?"
case $said in *"sync $file.part: invalid argument"*) exit 0 ;; esac
refuse "${said:-etcdctl stored the snapshot in place of sending it}"
