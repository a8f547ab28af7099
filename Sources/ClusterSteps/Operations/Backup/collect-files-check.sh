# Each load balancer binary checks the files that it was started with. $1 to $3 the files of HAProxy, keepalived and nginx.
#
# Output: `\1program code command`, then the command's output.
. Components/LoadBalancer/haproxy-files.sh
. Components/LoadBalancer/program-processes.sh
check() {
    local said
    command -v "$1" >/dev/null 2>&1 || return 0
    said=$("$@" 2>&1 </dev/null)
    printf '\001%s %d %s\n%s\n' "$1" "$?" "$*" "$said"
}
# FILE, for a HAProxy that does not run.
check_haproxy() {
    local files file
    find_processes_of haproxy
    files=$(files_of_own_haproxy)
    if [ -z "$files" ] && [ -e "$1" ]; then files=$1; fi
    set --
    for file in $files; do set -- "$@" -f "$file"; done
    [ $# = 0 ] || check haproxy -c "$@"
}

check_haproxy "$1"
[ ! -e "$2" ] || check keepalived -t -f "$2"
[ ! -e "$3" ] || check nginx -t -c "$3"
exit 0
