# $1 run, $2 step, $3 path, $4 digest of what is there or `absent`, $5 digest of what is wanted, $6 mode,
# $7 owner, $8 group, $9 check, `$10` mode of a new file; the content on standard input.
#
# The temporary name begins with a dot, so tools that read whole folders (kubelet, cron, sudo, sysctl) skip the file.
# shellcheck disable=SC2046 # lists are split into words on purpose
. Basics/file-writing.sh
sum() { set -- $(sha256sum <"$1"); printf %s "$1"; }
now() { if [ -L "$1" ]; then echo link; elif [ -f "$1" ]; then sum "$1"; elif [ -e "$1" ]; then echo other
    else echo absent; fi; }
path=$3; dir=${path%/*}; dir=${dir:-/}; base=/var/lib/rollbook-host/previous; kept=$base/$1/$2
tmp=; trap '[ -z "$tmp" ] || rm -f -- "$tmp"' EXIT
found=$(now "$path")
[ "$found" = "$4" ] || [ "$found" = "$5" ] || fail "$path is not what it was when it was read"
[ -d "$dir" ] || mkdir -p -- "$dir" || exit 1
rm -f -- "$dir/.rollbook.$1.$2".*
umask 077; tmp=$dir/.rollbook.$1.$2.$$; (set -C; : >"$tmp") || exit 1
if [ "$found" = absent ]; then chmod "${10}" "$tmp" || exit 1
else cp --attributes-only --preserve=all -- "$path" "$tmp" || exit 1; fi
[ -z "$7$8" ] || chown -- "$7${8:+:$8}" "$tmp" || exit 1
[ -z "$6" ] || chmod -- "$6" "$tmp" || exit 1
cat >"$tmp" || exit 1
[ "$(sum "$tmp")" = "$5" ] || fail 'it did not arrive as it was sent'
if [ -n "$9" ]; then
    said=$(timeout 60 /bin/sh -c "$9" rollbook "$tmp" </dev/null 2>&1) \
        || fail "the check of the new file ended with $?: $(printf '%s\n' "$said" | tail -n 1)"
    [ "$(sum "$tmp")" = "$5" ] || fail 'the check changed the new file'
fi
mkdir -p -- "$base/$1" || exit 1
find "$base" -mindepth 1 -maxdepth 1 -mtime +90 -exec rm -rf {} +
if [ ! -e "$kept" ] && [ ! -e "$kept.absent" ]; then
    if [ "$found" = absent ]; then : >"$kept.absent" && sync "$kept.absent" || exit 1
    else cp --preserve=all -- "$path" "$kept.part" && put_in_place "$kept.part" "$kept" || exit 1; fi
    sync "$base/$1"
fi
sync "$tmp" || exit 1
[ "$(now "$path")" = "$found" ] || fail "$path was changed meanwhile"
put_in_place "$tmp" "$path" || exit 1
tmp=; ! command -v restorecon >/dev/null 2>&1 || restorecon -- "$path" 2>/dev/null || :
