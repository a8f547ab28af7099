# Looks at files in the shell itself, which starts no process.
#
#   print_file FILE [PREFIX]    prints a short text file. Of a number below /proc/sys, dash gets only the first digit
#   any_exists PATTERN          whether the shell has found a file for the pattern
#   is_elf FILE                 whether it is a binary
#   find_program NAME           sets `program_file` to where PATH has it
#   resolve_path PATH           sets `resolved_path` as `readlink -f` prints it, which runs only if the path needs it
#   has_word FILE WORD          whether a short text file has that word between blanks
#   has_text FILE TEXT          whether a short text file has that text anywhere
# Sets: program_file resolved_path
print_file() {
    local line
    [ -r "$1" ] && [ ! -d "$1" ] || return 1
    while IFS= read -r line || [ -n "$line" ]; do printf '%s%s\n' "${2-}" "$line"; done <"$1"
}
any_exists() { [ -e "$1" ]; }
is_elf() {
    local line
    line=
    { IFS= read -r line <"$1"; } 2>/dev/null
    case $line in ?ELF*) ;; *) return 1 ;; esac
}
find_program() {
    local folders
    folders=$PATH:
    while [ -n "$folders" ]; do
        program_file=${folders%%:*}/$1
        [ ! -f "$program_file" ] || [ ! -x "$program_file" ] || return 0
        folders=${folders#*:}
    done
    return 1
}
resolve_path() {
    local part
    resolved_path=$1
    case $1/ in [!/]* | *//* | */./* | */../*) resolved_path=$(readlink -f -- "$1"); return ;; esac
    part=$1
    while [ -n "$part" ]; do
        if [ -L "$part" ] || [ ! -e "$part" ]; then resolved_path=$(readlink -f -- "$1"); return; fi
        part=${part%/*}
    done
}
has_text() {
    local line
    [ -f "$1" ] && [ -r "$1" ] || return 1
    while read -r line || [ -n "$line" ]; do
        case $line in *"$2"*) return 0 ;; esac
    done <"$1"
    return 1
}
has_word() {
    local line
    [ -r "$1" ] || return 1
    while read -r line || [ -n "$line" ]; do
        case " $line " in *[[:space:]]"$2"[[:space:]]*) return 0 ;; esac
    done <"$1"
    return 1
}
