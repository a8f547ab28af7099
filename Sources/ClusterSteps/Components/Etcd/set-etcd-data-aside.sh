# Renames etcd's data, and prints where it is. $1 kubeadm's folder, $2 the run.
#
# Repeating it changes nothing: what is aside already stays the only old data.
# shellcheck disable=SC2174 # only the last folder can be missing
. Components/Etcd/restored-data.sh
require_etcd_data "$1"
run=$2

# FROM TO
move_once() {
    if [ -d "$1" ] && [ ! -e "$2" ]; then mv -T -- "$1" "$2" || exit 1; fi
}
# FOLDER OLD_FOLDER: makes an empty one with the same owner.
make_again() {
    [ -d "$1" ] || mkdir -p -m 0700 -- "$1" || exit 1
    [ ! -e "$2" ] || chown --reference="$2" -- "$1" || exit 1
}

! is_etcd_running || fail 'etcd still runs'
if is_mount_point "$etcd_data"; then
    moved=$etcd_data/member
    aside=$etcd_data/.before-$run
    mkdir -p -m 0700 "$aside" || exit 1
    move_once "$moved" "$aside/member"
else
    moved=$etcd_data
    aside=$etcd_data.before-$run
    move_once "$moved" "$aside"
    make_again "$etcd_data" "$aside"
fi
case $etcd_wal in
'' | "$moved"/*) ;;
*)
    ! is_mount_point "$etcd_wal" || fail "$etcd_wal is a mount point, and cannot be renamed"
    move_once "$etcd_wal" "$etcd_wal.before-$run"
    make_again "$etcd_wal" "$etcd_wal.before-$run"
    ;;
esac
! command -v restorecon >/dev/null || restorecon -R "$etcd_data" 2>/dev/null
sync -f "$etcd_data/.."
[ ! -e "$aside" ] || printf '%s\n' "$aside"
