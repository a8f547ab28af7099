# Takes texts apart in the shell itself. A pipeline in `$(…)` starts three processes or more, and facts are read very often.
#
#   with_lines TEXT COMMAND…    runs COMMAND once, with the lines of TEXT that are not empty as further arguments
#   with_parts CHARACTERS TEXT COMMAND…    the same, with the parts between these characters
#   pick TEXT PREFIX            sets `picked` to the rest of the last line that begins with PREFIX, or to nothing
#   print_lines TEXT PREFIX     prints the rest of each line that begins with PREFIX
#   with_picked TEXT PREFIX COMMAND…    runs COMMAND once, with these rests as further arguments
#   prefixed PREFIX LINE…       prints each line behind PREFIX
#   once_each LINE…             prints each line that is new
#   with_input TEXT COMMAND…    gives the text to the command as its standard input
#
# COMMAND sees the local variables of `with_parts` and `with_input`, so these have names that no script uses.
# Sets: eol lines_gathered picked tab
eol='
'
tab='	'
with_lines() { with_parts "$eol" "$@"; }
with_parts() {
    local lines_separators lines_options lines_text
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
    local prefix line
    picked=
    prefix=$1
    shift
    for line; do
        case $line in "$prefix"*) picked=${line#"$prefix"} ;; esac
    done
}
print_lines() { with_lines "$1" print_among "$2"; }
print_among() {
    local prefix line
    prefix=$1
    shift
    for line; do
        case $line in "$prefix"*) printf '%s\n' "${line#"$prefix"}" ;; esac
    done
}
with_picked() {
    with_lines "$1" gather_among "$2"
    shift 2
    with_lines "$lines_gathered" "$@"
}
gather_among() {
    local prefix line
    lines_gathered=
    prefix=$1
    shift
    for line; do
        case $line in "$prefix"*) lines_gathered=$lines_gathered${line#"$prefix"}$eol ;; esac
    done
}
prefixed() {
    local prefix line
    prefix=$1
    shift
    for line; do printf '%s%s\n' "$prefix" "$line"; done
}
once_each() {
    local printed line
    printed=$eol
    for line; do
        case $printed in *"$eol$line$eol"*) continue ;; esac
        printed=$printed$line$eol
        printf '%s\n' "$line"
    done
}
# In dash a here-document is a pipe that costs no process; in bash it may be a file.
with_input() {
    local input_text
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
