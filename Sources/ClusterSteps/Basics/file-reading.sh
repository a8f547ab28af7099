# Looks at files in the shell itself, which starts no process.
#
#   print_file FILE [PREFIX]    prints a short text file. Of a number below /proc/sys, dash gets only the first digit
#   any_exists PATTERN          whether the shell has found a file for the pattern
#   is_elf FILE                 whether it is a binary
#   find_program NAME           sets `program_file` to where PATH has it
#   resolve_path PATH           sets `resolved_path` as `readlink -f` prints it, which runs only if the path needs it
#   has_word FILE WORD          whether a short text file has that word between blanks
#   has_text FILE TEXT          whether a short text file has that text anywhere
#   find_value FILE KEY         sets `file_value` to the first value of that key in a short YAML file, if it is one word
# shellcheck disable=SC2034 # sets variables for the scripts that include it
print_file() {
    [ -r "$1" ] && [ ! -d "$1" ] || return 1
    while IFS= read -r file_line || [ -n "$file_line" ]; do printf '%s%s\n' "${2-}" "$file_line"; done <"$1"
}
any_exists() { [ -e "$1" ]; }
is_elf() {
    file_line=
    { IFS= read -r file_line <"$1"; } 2>/dev/null
    case $file_line in ?ELF*) ;; *) return 1 ;; esac
}
find_program() {
    program_folders=$PATH:
    while [ -n "$program_folders" ]; do
        program_file=${program_folders%%:*}/$1
        [ ! -f "$program_file" ] || [ ! -x "$program_file" ] || return 0
        program_folders=${program_folders#*:}
    done
    return 1
}
resolve_path() {
    resolved_path=$1
    case $1/ in [!/]* | *//* | */./* | */../*) resolved_path=$(readlink -f -- "$1"); return ;; esac
    path_part=$1
    while [ -n "$path_part" ]; do
        if [ -L "$path_part" ] || [ ! -e "$path_part" ]; then resolved_path=$(readlink -f -- "$1"); return; fi
        path_part=${path_part%/*}
    done
}
has_text() {
    [ -f "$1" ] && [ -r "$1" ] || return 1
    while read -r file_line || [ -n "$file_line" ]; do
        case $file_line in *"$2"*) return 0 ;; esac
    done <"$1"
    return 1
}
find_value() {
    file_value=
    [ -f "$1" ] && [ -r "$1" ] || return 1
    while IFS=' 	' read -r file_key file_line || [ -n "$file_key" ]; do
        case "$file_key $file_line" in
        "$2: "*) ;;
        "- $2: "*) file_line=${file_line#*: } ;;
        *) continue ;;
        esac
        file_value=${file_line#"${file_line%%[! \"\']*}"}
        file_value=${file_value%%[[:space:]\"\']*}
        return 0
    done <"$1"
    return 1
}
has_word() {
    [ -r "$1" ] || return 1
    while read -r file_line || [ -n "$file_line" ]; do
        case " $file_line " in *[[:space:]]"$2"[[:space:]]*) return 0 ;; esac
    done <"$1"
    return 1
}
