# What the lists of files to back up have in common. The script that includes this defines `roots` and `required`.
# shellcheck disable=SC2119 # without arguments, `names` reads its input
# shellcheck disable=SC2034 # sets variables for the scripts that include it
kube=$1; pki=$2; data=$3; haproxy=$4; keepalived=$5; nginx=$6; patches=${7-}
. Basics/lines.sh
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
processes() { for d in /proc/[0-9]*; do
    read -r c 2>/dev/null <"$d/comm" || continue
    case " $* " in *" $c "*)
        grep -Eqs 'kubepods|docker|containerd|libpod|crio' "$d/cgroup" && continue
        { tr '\0' ' ' <"$d/cmdline"; echo; tr '\0' '\n' <"$d/environ"; echo; } 2>/dev/null ;;
    esac
done | names; }
etcd() { printf 't %s\n' "$pki" /etc/etcd /etc/etcd.env /etc/etcd-events.env; units etcd; processes etcd; }
