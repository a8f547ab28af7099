# Prints the files and folders that HAProxy was started with.
#
#   haproxy_files_of PROCESS    PROCESS is a folder in /proc
#   files_of_own_haproxy        after `find_processes_of haproxy`; it leaves out containers, whose paths are not the host's
#
# Reads: own_processes
haproxy_files_of() { tr '\0' '\n' 2>/dev/null <"$1/cmdline" | sed -n '/^-f$/{n;p;}'; }
files_of_own_haproxy() {
    local process files
    files=
    for process in $own_processes; do
        files=$(haproxy_files_of "$process")
        [ -z "$files" ] || break
    done
    printf %s "$files"
}
