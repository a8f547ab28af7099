# Where a restore creates a member's data: next to the old data, in the same file system, so that a rename puts it in place.
#
# A separate log (`--wal-dir`) is created next to the old log. Both get a marker with the run's name, and only marked data may be
# replaced or removed. In the log, the marker has a name that etcd silently ignores (`checkWalNames`).
#
# `RUN` is the run:
#
# - `beside RUN` says in `new` where the folder `member` is made, and in `log` the log, if it has a place of its own;
# - `forget RUN` removes what was made there;
# - `withdraw RUN` also removes the new data if it has already replaced the old data.
. Components/Etcd/installed-etcd.sh

[ -n "$data" ] || { echo 'it is not known where its etcd keeps its data' >&2; exit 1; }
beside() {
    new=$data.restore-$1; log=${wal:+"$wal.restore-$1"}; mark=.rollbook-restored-$1; logmark=rollbook-restored-$1.tmp
    [ ! -d "$data" ] || [ "$(stat -c %d "$data")" = "$(stat -c %d "$data/..")" ] || new=$data/.restore-$1
}
forget() {
    beside "$1"
    # A run that the release fc2b03d began keeps its archive there, and always unpacks inside the data directory.
    rm -rf -- /var/lib/rollbook-host/restore/"$1".* "$data/.restore-$1"
    rm -rf -- "$new" "$new".part-* ${log:+"$log"}
}
withdraw() {
    forget "$1" || return 1
    if [ -e "$data/member/$mark" ]; then mv -T -- "$data/member" "$new" && rm -rf -- "$new" || return 1; fi
    if [ -n "$log" ] && [ -e "$wal/$logmark" ]; then mv -T -- "$wal" "$log" && rm -rf -- "$log" || return 1; fi
    [ ! -d "$data" ] || sync -f "$data"
}
