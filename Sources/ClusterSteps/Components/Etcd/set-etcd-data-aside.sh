# $1 is the run; repeating it changes nothing: what is aside already stays the only old data.
# shellcheck disable=SC2174 # only the last folder can be missing
. Components/Etcd/installed-etcd.sh

[ -n "$data" ] || { echo 'it is not known where its etcd keeps its data' >&2; exit 1; }
! running || { echo 'etcd still runs' >&2; exit 1; }
renew() {
    [ -d "$1" ] || mkdir -p -m 0700 -- "$1" || return 1
    [ ! -e "$2" ] || chown --reference="$2" -- "$1"
}
if [ -d "$data" ] && [ "$(stat -c %d "$data")" != "$(stat -c %d "$data/..")" ]; then
    aside=$data/.before-$1; moved=$data/member; mkdir -p -m 0700 "$aside" || exit 1
    if [ -d "$data/member" ] && [ ! -e "$aside/member" ]; then mv -T -- "$data/member" "$aside/member" || exit 1; fi
else
    aside=$data.before-$1; moved=$data
    if [ -d "$data" ] && [ ! -e "$aside" ]; then mv -T -- "$data" "$aside" || exit 1; fi
    renew "$data" "$aside" || exit 1
fi
if [ -n "$wal" ] && [ "${wal#"$moved"/}" = "$wal" ]; then
    [ ! -d "$wal" ] || [ "$(stat -c %d "$wal")" = "$(stat -c %d "$wal/..")" ] \
        || { echo "$wal is a mount point, and cannot be renamed" >&2; exit 1; }
    if [ -d "$wal" ] && [ ! -e "$wal.before-$1" ]; then mv -T -- "$wal" "$wal.before-$1" || exit 1; fi
    renew "$wal" "$wal.before-$1" || exit 1
fi
! command -v restorecon >/dev/null || restorecon -R "$data" 2>/dev/null
sync -f "$data/.."; [ ! -e "$aside" ] || printf '%s\n' "$aside"
