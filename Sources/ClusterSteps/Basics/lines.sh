# Takes texts apart in the shell itself. A pipeline in `$(…)` starts three processes or more, and facts are read very often.
#
#   with_lines TEXT COMMAND…    runs COMMAND once, with the lines of TEXT that are not empty as further arguments
#   with_parts CHARACTERS TEXT COMMAND…    the same, with the parts between these characters
#   pick TEXT PREFIX            sets `picked` to the rest of the last line that begins with PREFIX, or to nothing
#   print_lines TEXT PREFIX     prints the rest of each line that begins with PREFIX
#   with_picked TEXT PREFIX COMMAND…    runs COMMAND once, with these rests as further arguments
#   prefixed PREFIX LINE…       prints each line behind PREFIX
#   once_each LINE…             prints each line that is new
#   with_input TEXT COMMAND…    pipes the text into the command. In `$(…)`, `exec` before the command saves a process
#   unquote TEXT                sets `unquoted` to the text without quotes and control characters
# shellcheck disable=SC2034 # sets variables for the scripts that include it
eol='
'
tab='	'
with_lines() { with_parts "$eol" "$@"; }
with_parts() {
    lines_separators=${IFS-" 	$eol"}
    lines_options=$-
    IFS=$1
    lines_text=$2
    shift 2
    set -f
    # shellcheck disable=SC2086 # split on purpose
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
with_picked() {
    with_lines "$1" gather_among "$2"
    shift 2
    with_lines "$lines_gathered" "$@"
}
gather_among() {
    lines_gathered=
    pick_prefix=$1
    shift
    for pick_line; do
        case $pick_line in "$pick_prefix"*) lines_gathered=$lines_gathered${pick_line#"$pick_prefix"}$eol ;; esac
    done
}
prefixed() {
    pick_prefix=$1
    shift
    for pick_line; do printf '%s%s\n' "$pick_prefix" "$pick_line"; done
}
once_each() {
    lines_printed=$eol
    for pick_line; do
        case $lines_printed in *"$eol$pick_line$eol"*) continue ;; esac
        lines_printed=$lines_printed$pick_line$eol
        printf '%s\n' "$pick_line"
    done
}
# In dash a here-document is a pipe that costs no process; in bash it may be a file.
with_input() {
    input_text=$1
    shift
    if [ -n "${BASH_VERSION-}" ]; then
        printf '%s\n' "$input_text" | "$@"
    else
        "$@" <<TEXT
$input_text
TEXT
    fi
}
unquote() {
    unquoted=$1
    while :; do
        case $unquoted in *[\"\'[:cntrl:]]*) ;; *) return 0 ;; esac
        unquoted=${unquoted%%[\"\'[:cntrl:]]*}${unquoted#*[\"\'[:cntrl:]]}
    done
}
