# The one walk through the files of HAProxy, nginx or keepalived.
#
# `layout PROGRAM PLACE…` prints, between tabs, `start FILE` for each file that the program is given, and `include FROM PATTERN FILE` for
# each file that an `include` in FROM leads to. Links are resolved. `files_of_layout` turns that into a list of the files.
# Sources: keepalived.conf(5), "include"; nginx's `include`, which starts in the folder of the main file; haproxy(1), `-f`.
# shellcheck disable=SC2086 # patterns are expanded on purpose

# PROGRAM FILE: prints the patterns that it includes, for whichever host.
patterns() {
    case $1 in
    keepalived) sed -En 's/[#!].*//; s/^[[:space:]]*(@[^[:space:]]+[[:space:]]+)*include[rmwba]?[[:space:]]+//p' "$2" ;;
    nginx) sed 's/#.*//' "$2" | tr '\n' ' ' | tr ';{}' '[\n*]' | sed -En 's/^[[:space:]]*include[[:space:]]+//p' ;;
    esac | tr -d "\"'\r" | awk 'NF && !seen[$1]++ { print $1 }'
}
# PROGRAM MAIN FILE CALLERS: CALLERS are the files on the way here, so that an include loop ends.
follow() (
    case $4 in *"|$3|"*) exit 0 ;; esac
    real=$(readlink -f -- "$3")
    if [ "$1" = nginx ]; then cd "${2%/*}/"; else cd "${3%/*}/"; fi || exit 1
    patterns "$1" "$3" | while IFS= read -r pattern; do
        for file in $pattern; do
            [ -f "$file" ] || continue
            printf 'include\t%s\t%s\t%s\n' "$real" "$pattern" "$(readlink -f -- "$file")"
            follow "$1" "$2" "$(realpath -s -- "$file")" "$4|$3|"
        done
    done
)
layout() {
    of_program=$1
    shift
    for place; do
        for start in "$place" "$place"/*.cfg; do
            [ -f "$start" ] || continue
            # The root of a container is a link that leads nowhere when it is resolved.
            case $start in */[0-9]*/root/*) real=$start ;; *) real=$(readlink -f -- "$start") ;; esac
            printf 'start\t%s\n' "$real"
            [ "$of_program" = haproxy ] || follow "$of_program" "$start" "$start" ''
        done
    done | awk '!seen[$0]++'
}
files_of_layout() { awk -F '\t' '!seen[$NF]++ { print $NF }'; }
