# $1 names a change of several files, which is kept below `staged` as new/PATH and old/PATH. It is taken off the arguments.
#
# Defines `paths`, which prints the files, `put_new`, and `put_old`, which also removes those that did not exist,
# unless they were edited since.
# shellcheck disable=SC2094 # the copy is read, and the original is written
. Basics/file-writing.sh
staged=/var/lib/rollbook-host/changes/$1
shift
paths() { find "$staged/new" -type f ! -name '*.rollbook-new*' -printf '/%P\n' 2>/dev/null | sort; }
put_new() {
    paths | while IFS= read -r path; do
        replace "$path" "$(stat -c %a "$staged/new$path")" <"$staged/new$path" || exit 1
    done
}
put_old() {
    paths | while IFS= read -r path; do
        if [ -s "$staged/old$path" ]; then
            replace "$path" <"$staged/old$path" || exit 1
        elif [ -e "$staged/empty$path" ]; then
            : >"$path" || exit 1
        elif cmp -s "$staged/new$path" "$path"; then
            rm -f -- "$path" || exit 1
        fi
    done
}
