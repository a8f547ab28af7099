# Prints `MODE BASE64 PATH` for each of the given files that exists, and for the files in the given folders.
. Basics/lines.sh
for path; do
    shift
    [ ! -e "$path" ] || set -- "$@" "$path"
done
# LINE…, each `MODE PATH`
pack_files() {
    for packed_line; do
        content=$(base64 -w 0 <"${packed_line#* }") || exit 1
        printf '%s %s %s\n' "${packed_line%% *}" "${content:--}" "${packed_line#* }"
    done
}
[ $# = 0 ] || with_lines "$(find -L "$@" -type f -printf '%m %p\n')" pack_files
