# What the lists of files to back up have in common.
#
# `set_up_collection KUBERNETES PKI ETCD_DATA` comes first.
# Sets: etcd_data kubernetes pki
. Basics/lines.sh
. Basics/file-reading.sh
. Operations/Backup/named-files-left-out.sh
. Operations/Backup/named-files-paths.sh
. Operations/Backup/named-files-names.sh
. Operations/Backup/named-files-judge.sh

set_up_collection() {
    kubernetes=$1
    pki=$2
    etcd_data=$3
    find_left_out "$1"
}

# `units NAME…`, `processes NAME…` and `etcd` print what hosts of several sorts have in common.
#
# Processes in containers do not count: their paths are not the host's.
units() {
    local name word
    for name; do
        printf '%s\n' "t /etc/default/$name" "t /etc/sysconfig/$name" \
            "c /etc/systemd/system/$name.service" "c /etc/systemd/system/$name.service.d"
        shift
        set -- "$@" "$name.service"
    done
    for word in $(systemctl show -p FragmentPath -p DropInPaths "$@" 2>/dev/null); do
        case $word in /*) printf 'c %s\n' "$word" ;; *=/*) printf 'c %s\n' "${word#*=}" ;; esac
    done
}
processes() {
    local wanted started_with process program
    wanted=" $* "
    started_with=
    set --
    for process in /proc/[0-9]*; do
        read -r program 2>/dev/null <"$process/comm" || continue
        case $wanted in *" $program "*) ;; *) continue ;; esac
        ! is_in_container "$process" 2>/dev/null || continue
        started_with=$started_with$(tr '\0' ' ' 2>/dev/null <"$process/cmdline")$eol
        set -- "$@" "$process/environ"
    done
    # shellcheck disable=SC2119 # `names` must read the pipe, not the files in $@
    [ $# = 0 ] || { printf %s "$started_with"; cat "$@" 2>/dev/null; } | tr '\0' '\n' | names
}
is_in_container() {
    local group
    while read -r group || [ -n "$group" ]; do
        case $group in *kubepods* | *docker* | *containerd* | *libpod* | *crio*) return 0 ;; esac
    done <"$1/cgroup"
    return 1
}
etcd() { printf 't %s\n' "$pki" /etc/etcd /etc/etcd.env /etc/etcd-events.env; processes etcd; }
