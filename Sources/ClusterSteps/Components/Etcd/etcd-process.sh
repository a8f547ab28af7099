# Finds the process of the etcd that `find_etcd_installation` has found. It is known by what it works on, never by its name alone.
#
#   find_etcd_process    sets `etcd_pid`. It fails with 1 if there is none, and with 9 if it cannot tell which one it is
#   print_etcd_pid       prints it instead, and sets nothing
#   is_etcd_running      says yes also when that is not known: nothing is ever done to data whose etcd may run
#   is_installed_etcd    whether `etcd_pid` writes this host's data. Flags and links can be imitated by any pod; this cannot
# Reads: etcd_data etcd_form etcd_peer_urls etcd_servers etcd_source etcd_wal kubernetes
# Sets: etcd_pid process_environment process_root
. Components/Etcd/installed-etcd.sh

print_etcd_pid() (find_etcd_process && printf '%s' "$etcd_pid")
is_etcd_running() {
    print_etcd_pid >/dev/null 2>&1
    [ "$?" != 1 ]
}

# The process has this host's data folder, or else the member's own peer URL. If the installation says neither, it is the only etcd in
# the host's own network that listens where the API server connects.
find_etcd_process() {
    local candidates process program found
    candidates=
    for process in /proc/[0-9]*; do
        { read -r program <"$process/comm"; } 2>/dev/null && [ "$program" = etcd ] || continue
        # The search ends at the process with this host's data, so the likely one comes first.
        if [ "$process/root$etcd_data" -ef "$etcd_data" ]; then
            candidates="$process $candidates"
        else
            candidates="$candidates $process"
        fi
    done

    found=
    set --
    for process in $candidates; do
        read_etcd_process "$process"
        if has_installed_data "$process"; then found=$process; break; fi
        if has_installed_peer_urls; then found=$process; fi
        if listens_for_api_server "$process"; then set -- "$@" "$process"; fi
    done

    if [ -z "$found" ] && is_installation_vague; then
        if [ $# -gt 1 ]; then
            echo "$# processes are called etcd, and neither $kubernetes/manifests/etcd.yaml nor etcd.service says which is the cluster's" >&2
            return 9
        fi
        found=${1-}
    fi
    [ -n "$found" ] || { echo 'no etcd process' >&2; return 1; }
    etcd_pid=${found#/proc/}
}
# PROCESS, a folder of /proc: reads its settings, which the next three functions use.
read_etcd_process() {
    process_root=$1/root
    process_environment=$(tr '\0' '\n' <"$1/environ")
    read_etcd_settings "$(tr '\0' '\n' <"$1/cmdline")" "$process_environment" "$process_root"
} 2>/dev/null
# PROCESS
has_installed_data() {
    local folder
    pick_etcd_setting data-dir
    case $picked in
    /*) folder=$1/root$picked ;;
    '') pick_etcd_setting name; folder=$1/cwd/${picked:-default}.etcd ;;
    *) folder=$1/cwd/$picked ;;
    esac
    [ -n "$etcd_data" ] && [ "$folder" -ef "$etcd_data" ]
}
has_installed_peer_urls() {
    # The kubelet expands `$(NAME)`, and any etcd can have a loopback address.
    case $etcd_peer_urls in '' | *'$('* | *//localhost:* | *//127.*) return 1 ;; esac
    pick_etcd_setting initial-advertise-peer-urls
    [ "$picked" = "$etcd_peer_urls" ]
}
# PROCESS: on a host without an API server, any port counts.
listens_for_api_server() {
    local url
    [ "$(readlink "$1/ns/net")" = "$(readlink /proc/self/ns/net)" ] || return 1
    find_etcd_servers
    [ -n "$etcd_servers" ] || return 0
    pick_etcd_setting listen-client-urls
    for url in $(printf '%s' "${picked:-http://localhost:2379}" | tr , ' '); do
        case $etcd_servers in *":${url##*:},"*) return 0 ;; esac
    done
    return 1
}
is_installation_vague() {
    case $etcd_form:$etcd_peer_urls in none:* | *'$('*) return 0 ;; esac
    return 1
}

is_installed_etcd() {
    local volumes
    ! writes_data_in "$etcd_data" || return 0
    [ "$etcd_form" = static-pod ] || return 1
    volumes=$(sed -n "s/^ *path: *[\"']*\(\/[^\"' ]*\).*/\1/p" "$etcd_source")
    with_lines "$volumes" writes_data_in
}
# FOLDER…
writes_data_in() {
    local folder
    for folder; do
        [ -d "$folder/member" ] || continue
        # A defragmentation closes the database for a moment, but never the log.
        ! writes_to "$folder/member/snap/db" "${etcd_wal:-$folder/member/wal}"/*.wal || return 0
    done
    return 1
}
# FILE…: whether `etcd_pid` has one of them open for writing.
writes_to() {
    local file descriptor line
    for file; do
        for descriptor in "/proc/$etcd_pid/fd"/*; do
            [ "$descriptor" -ef "$file" ] || continue
            while read -r line; do
                case $line in flags:*[12]) return 0 ;; esac
            done 2>/dev/null <"/proc/$etcd_pid/fdinfo/${descriptor##*/}"
        done
    done
    return 1
}
