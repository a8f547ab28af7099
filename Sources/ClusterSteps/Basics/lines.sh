# Takes texts apart in the shell itself. A pipeline in `$(…)` starts three processes or more, and facts are read very often.
#
#   with_lines TEXT COMMAND…    runs COMMAND once, with the lines of TEXT that are not empty as further arguments
#   pick TEXT PREFIX            sets `picked` to the rest of the last line that begins with PREFIX, or to nothing
#   print_lines TEXT PREFIX     prints the rest of each line that begins with PREFIX
#   prefixed PREFIX LINE…       prints each line behind PREFIX
# shellcheck disable=SC2034 # sets variables for the scripts that include it
eol='
'
with_lines() {
    lines_text=$1
    shift
    lines_separators=${IFS-" 	$eol"}
    lines_options=$-
    IFS=$eol
    set -f
    # shellcheck disable=SC2086 # split into lines on purpose
    set -- "$@" $lines_text
    IFS=$lines_separators
    case $lines_options in *f*) ;; *) set +f ;; esac
    "$@"
}
pick() { with_lines "$1" pick_among "$2"; }
pick_among() {
    picked=
    pick_prefix=$1
    shift
    for pick_line; do
        case $pick_line in "$pick_prefix"*) picked=${pick_line#"$pick_prefix"} ;; esac
    done
}
print_lines() { with_lines "$1" print_among "$2"; }
print_among() {
    pick_prefix=$1
    shift
    for pick_line; do
        case $pick_line in "$pick_prefix"*) printf '%s\n' "${pick_line#"$pick_prefix"}" ;; esac
    done
}
prefixed() {
    pick_prefix=$1
    shift
    for pick_line; do printf '%s%s\n' "$pick_prefix" "$pick_line"; done
}
