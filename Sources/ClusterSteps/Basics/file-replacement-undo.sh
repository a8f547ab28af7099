# $1 the change, $2 path, $3 digest of what the step put there.
. Basics/replaced-file.sh
. Basics/script-outcome.sh
open_replaced_file "$1" "$2" "$3"
rm -f -- "${path%/*}/.rollbook.$change".*
is_saved "$path" || end_as unchanged
old=$staged/old$path
if [ -e "$old" ]; then
    [ -f "$path" ] && [ ! -L "$path" ] || fail "$path is gone; what it was before this run is at $old"
    ! is_edited "$path" || fail "$path was changed since; what it was before this run is at $old"
elif [ -L "$path" ] || is_edited "$path"; then
    fail "$path was changed since; before this run there was no such file"
fi
put_back "$path"
