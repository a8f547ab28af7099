# $1 run, $2 step, $3 path, $4 digest of what the step put there.
# shellcheck disable=SC2046 # lists are split into words on purpose
. Basics/file-writing.sh
sum() { set -- $(sha256sum <"$1"); printf %s "$1"; }
path=$3; dir=${path%/*}; dir=${dir:-/}; kept=/var/lib/rollbook-host/previous/$1/$2
if [ -e "$kept.absent" ]; then
    [ -e "$path" ] || [ -L "$path" ] || exit 0
    [ -f "$path" ] && [ ! -L "$path" ] && [ "$(sum "$path")" = "$4" ] \
        || fail "$path was changed since; before this run there was no such file"
    rm -f -- "$path" && sync "$dir"; exit
fi
[ -e "$kept" ] || exit 0
[ -f "$path" ] && [ ! -L "$path" ] || fail "$path is gone; what it was before this run is at $kept"
found=$(sum "$path")
[ "$found" = "$4" ] || [ "$found" = "$(sum "$kept")" ] \
    || fail "$path was changed since; what it was before this run is at $kept"
rm -f -- "$dir/.rollbook.$1.$2".*; umask 077; tmp=$dir/.rollbook.$1.$2.undo
cp --preserve=all -- "$kept" "$tmp" && put_in_place "$tmp" "$path" || { rm -f -- "$tmp"; exit 1; }
