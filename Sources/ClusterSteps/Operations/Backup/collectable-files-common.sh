# What the lists of files to back up have in common. The script that includes this defines `roots` and `required`.
# shellcheck disable=SC2119 # without arguments, `names` reads its input
# shellcheck disable=SC2034 # sets variables for the scripts that include it
kube=$1; pki=$2; data=$3; haproxy=$4; keepalived=$5; nginx=$6; patches=${7-}
. Basics/lines.sh
. Basics/file-reading.sh
. Operations/Backup/named-files-left-out.sh
. Operations/Backup/named-files-paths.sh
. Operations/Backup/named-files-names.sh
. Operations/Backup/named-files-judge.sh

# `units NAME…`, `processes NAME…` and `etcd` print what hosts of several sorts have in common.
#
# Processes in containers do not count: their paths are not the host's.
units() {
    for s; do
        printf '%s\n' "t /etc/default/$s" "t /etc/sysconfig/$s" \
            "c /etc/systemd/system/$s.service" "c /etc/systemd/system/$s.service.d"
        shift; set -- "$@" "$s.service"
    done
    for word in $(systemctl show -p FragmentPath -p DropInPaths "$@" 2>/dev/null); do
        case $word in /*) printf 'c %s\n' "$word" ;; *=/*) printf 'c %s\n' "${word#*=}" ;; esac
    done
}
processes() {
    wanted=" $* "
    started_with=
    set --
    for d in /proc/[0-9]*; do
        read -r c 2>/dev/null <"$d/comm" || continue
        case $wanted in *" $c "*) ;; *) continue ;; esac
        ! is_in_container "$d" 2>/dev/null || continue
        started_with=$started_with$(tr '\0' ' ' 2>/dev/null <"$d/cmdline")$eol
        set -- "$@" "$d/environ"
    done
    [ $# = 0 ] || { printf %s "$started_with"; exec cat "$@" 2>/dev/null; } | tr '\0' '\n' | names
}
is_in_container() {
    while read -r group || [ -n "$group" ]; do
        case $group in *kubepods* | *docker* | *containerd* | *libpod* | *crio*) return 0 ;; esac
    done <"$1/cgroup"
    return 1
}
etcd() { printf 't %s\n' "$pki" /etc/etcd /etc/etcd.env /etc/etcd-events.env; processes etcd; }
