# $1 the change, $2 path, $3 digest of what is wanted, $4 digest of what is there or `absent`, $5 mode, $6 owner, $7 group,
# $8 mode of a new file, then the command line of the check, if any; the content on standard input.
#
# The temporary name begins with a dot, so tools that read whole folders (kubelet, cron, sudo, sysctl) skip the file. The content is not
# staged, because it may be a secret, of which no second copy should stay.
. Basics/login-environment.sh
. Basics/replaced-file.sh
open_replaced_file "$1" "$2" "$3"
wanted=$3
expected=$4
mode=$5
owner=$6
group=$7
mode_if_new=$8
shift 8
now() { if [ -L "$1" ]; then echo link; elif [ -f "$1" ]; then digest_of "$1"; elif [ -e "$1" ]; then echo other
    else echo absent; fi; }
dir=${path%/*}; dir=${dir:-/}
tmp=; trap '[ -z "$tmp" ] || rm -f -- "$tmp"' EXIT
found=$(now "$path")
[ "$found" = "$expected" ] || [ "$found" = "$wanted" ] || fail "$path is not what it was when it was read"
[ -d "$dir" ] || mkdir -p -- "$dir" || exit 1
rm -f -- "$dir/.rollbook.$change".*
umask 077; tmp=$dir/.rollbook.$change.$$; (set -C; : >"$tmp") || exit 1
if [ "$found" = absent ]; then chmod "$mode_if_new" "$tmp" || exit 1
else cp --attributes-only --preserve=all -- "$path" "$tmp" || exit 1; fi
[ -z "$owner$group" ] || chown -- "$owner${group:+:$group}" "$tmp" || exit 1
[ -z "$mode" ] || chmod -- "$mode" "$tmp" || exit 1
cat >"$tmp" || exit 1
[ "$(digest_of "$tmp")" = "$wanted" ] || fail 'it did not arrive as it was sent'
if [ $# != 0 ]; then
    said=$(restore_login_environment; timeout 60 "$@" "$tmp" </dev/null 2>&1) \
        || fail "the check of the new file ended with $?${said:+: $(printf '%s\n' "$said" | tail -n 1)}"
    [ "$(digest_of "$tmp")" = "$wanted" ] || fail 'the check changed the new file'
fi
save_old "$path" && note_written "$path" "$tmp" && sync "$tmp" || exit 1
[ "$(now "$path")" = "$found" ] || fail "$path was changed meanwhile"
put_in_place "$tmp" "$path" || exit 1
tmp=; ! command -v restorecon >/dev/null 2>&1 || restorecon -- "$path" 2>/dev/null || :
