# Defines `pack_files PATH…`, which prints `MODE BASE64 PATH` for each of these files that exists, and for the files in these folders.
. Basics/lines.sh
pack_files() {
    local path
    for path; do
        shift
        [ ! -e "$path" ] || set -- "$@" "$path"
    done
    [ $# = 0 ] || with_lines "$(find -L "$@" -type f -printf '%m %p\n')" print_packed
}
# LINE…, each `MODE PATH`
print_packed() {
    local line content
    for line; do
        content=$(base64 -w 0 <"${line#* }") || exit 1
        printf '%s %s %s\n' "${line%% *}" "${content:--}" "${line#* }"
    done
}
