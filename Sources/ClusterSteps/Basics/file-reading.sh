# Looks at files in the shell itself, which starts no process.
#
#   print_file FILE [PREFIX]    prints a short text file. Not for numbers below /proc/sys, which must be read in one piece
#   is_elf FILE                 whether it is a binary
#   find_program NAME           sets `program_file` to where PATH has it
# shellcheck disable=SC2034 # sets variables for the scripts that include it
print_file() {
    [ -r "$1" ] && [ ! -d "$1" ] || return 1
    while IFS= read -r file_line || [ -n "$file_line" ]; do printf '%s%s\n' "${2-}" "$file_line"; done <"$1"
}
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
