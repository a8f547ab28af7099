# The one walk through the files of HAProxy, nginx or keepalived.
#
# `layout PROGRAM PLACE…` prints, between tabs, `start FILE` for each file that the program is given, and `include FROM PATTERN FILE` for
# each file that an `include` in FROM leads to. Links are resolved. `find_files LAYOUT` sets `files_of_layout` to its
# files, one a line.
# Sources: keepalived.conf(5), "include"; nginx's `include`, which starts in the folder of the main file; haproxy(1), `-f`.
# Sets: files_of_layout resolved_path
# shellcheck disable=SC2086 # patterns are expanded on purpose
. Basics/lines.sh
. Basics/file-reading.sh

# PROGRAM FILE: prints the patterns that it includes, for whichever host.
patterns() {
    case $1 in
    keepalived) sed -En 's/[#!].*//; s/^[[:space:]]*(@[^[:space:]]+[[:space:]]+)*include[rmwba]?[[:space:]]+//p' "$2" ;;
    nginx) sed 's/#.*//' "$2" | tr '\n' ' ' | tr ';{}' '[\n*]' | sed -En 's/^[[:space:]]*include[[:space:]]+//p' ;;
    esac | awk '{ gsub(/["\047\r]/, "") } NF && !seen[$1]++ { print $1 }'
}
# PROGRAM MAIN FILE CALLERS: CALLERS are the files on the way here, so that an include loop ends. Call it in a subshell.
follow() {
    local real
    case $4 in *"|$3|"*) exit 0 ;; esac
    grep -q include "$3" || exit 0
    resolve_path "$3"
    real=$resolved_path
    if [ "$1" = nginx ]; then cd "${2%/*}/"; else cd "${3%/*}/"; fi || exit 1
    patterns "$1" "$3" | while IFS= read -r pattern; do
        for file in $pattern; do
            [ -f "$file" ] || continue
            resolve_path "$file"
            printf 'include\t%s\t%s\t%s\n' "$real" "$pattern" "$resolved_path"
            (follow "$1" "$2" "$(realpath -s -- "$file")" "$4|$3|")
        done
    done
}
layout() {
    local of_program lines_of_layout place start
    of_program=$1
    shift
    lines_of_layout=
    for place; do
        for start in "$place" "$place"/*.cfg; do
            [ -f "$start" ] || continue
            # The root of a container is a link that leads nowhere when it is resolved.
            case $start in */[0-9]*/root/*) resolved_path=$start ;; *) resolve_path "$start" ;; esac
            lines_of_layout=${lines_of_layout}start$tab$resolved_path$eol
            [ "$of_program" != haproxy ] || continue
            lines_of_layout=$lines_of_layout$(follow "$of_program" "$start" "$start" '')$eol
        done
    done
    with_lines "$lines_of_layout" once_each
}
find_files() {
    files_of_layout=
    with_lines "$1" add_files
}
add_files() {
    local line_of_layout
    for line_of_layout; do
        case $eol$files_of_layout in *"$eol${line_of_layout##*"$tab"}$eol"*) continue ;; esac
        files_of_layout=$files_of_layout${line_of_layout##*"$tab"}$eol
    done
}
