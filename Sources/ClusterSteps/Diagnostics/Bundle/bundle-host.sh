# Read-only: a host's part of a bundle. The script reads only what is listed here: no keys, no kubeconfigs, and no process arguments.
#
# $1 kubeadm's folder; $2 how many seconds back; $3 the bytes for all logs; $4 to $6 the files of HAProxy, keepalived and nginx.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Kubernetes/kubelet-files.sh
. Diagnostics/Bundle/bundle-items.sh
. Components/LoadBalancer/balancer-includes.sh
. Components/LoadBalancer/nginx-routing.sh
read_kubelet
export LC_ALL=C
kubernetes=$1 minutes=$(($2 / 60 + 1)) left=$3
since=$(($(date +%s) - $2))
small=262144

known='keepalived nginx haproxy docker cri-docker crio containerd etcd kubelet'
units=$(timeout 5 systemctl show -p Id,LoadState $known 2>/dev/null |
    awk -F = 'NF { is[$1] = $2 } ++seen % 3 == 2 && is["LoadState"] != "not-found" { sub(/[.]service$/, "", is["Id"]); print is["Id"] }')

# COMMAND…: runs it under a heading, with a timeout in case a mount hangs.
show() {
    printf '$ %s\n' "$*"
    timeout 5 "$@"
    echo
}
of_units() {
    [ -z "$units" ] || show systemctl show -p Id,ActiveState,SubState,UnitFileState,Result,NRestarts,StateChangeTimestamp $units
    show systemctl --failed --plain --no-legend --no-pager
}
of_system() {
    show uname -a
    show grep PRETTY_NAME "/etc/os-release"
    show cat /proc/uptime /proc/loadavg
    show grep -E '^(MemTotal|MemAvailable|SwapTotal|SwapFree):' /proc/meminfo
    show ps -eo pid,etime,pcpu,rss,stat,comm --sort=-rss | head -n 30
    [ ! -d "$kubernetes/manifests" ] || show ls -lA "$kubernetes/manifests"
}
of_disks() {
    show df -lh -x overlay -x tmpfs -x devtmpfs
    show df -li -x overlay -x tmpfs -x devtmpfs
}
of_network() {
    show ip -brief address
    show ip route
    show ss -Hltun
}
item state units.txt "$small" of_units
item state system.txt "$small" of_system
item state disks.txt "$small" of_disks
item state network.txt "$small" of_network

# A link could lead to any file, and a kubeconfig or a Secret may have been left in this folder.
for file in "$kubernetes"/manifests/*.yaml "$kubernetes"/manifests/*.yml "$kubernetes"/manifests/*.json; do
    [ -f "$file" ] && [ ! -L "$file" ] && grep -Eq 'kind"?: *"?Pod\b' "$file" || continue
    item document "manifests/${file##*/}" "$small" cat "$file"
done
file=$(kubelet_files | head -n 1)
[ -z "$file" ] || item document kubelet/config.yaml "$small" cat "$file"
[ ! -f "/var/lib/kubelet/kubeadm-flags.env" ] || item flags kubelet/kubeadm-flags.env "$small" cat "/var/lib/kubelet/kubeadm-flags.env"
# PROGRAM READER PLACE…
configuration() {
    local program reader
    program=$1 reader=$2
    shift 2
    find_files "$(layout "$program" "$@")"
    printf %s "$files_of_layout" | while IFS= read -r file; do
        item "$program" "$program/${file##*/}" "$small" "$reader" "$file"
    done
}
configuration haproxy cat "$4" "${4%/*}/conf.d"
configuration keepalived cat "$5"
configuration nginx nginx_routing "$6"

# MATCH…: reads the newest entries first and stops at the size limit, so that a journal of any size costs the same.
journal() {
    local asked
    asked=$(date +%s)
    { timeout 20 journalctl -q --no-pager --no-hostname -r -o short-iso-precise --since "@$since" "$@" 2>/dev/null |
        head -c "$((share + 1))"; echo; } | tac
    [ $(($(date +%s) - asked)) -lt 20 ]
}
is_recent() { [ -n "$(find "$1" -mmin "-$minutes" 2>/dev/null)" ]; }
# FILE: prints it with its last rotation, and converts the times of nginx and of older syslogs to the journal's format.
log_file() {
    { ! is_recent "$1.1" || tail -c "$((share + 1))" "$1.1"; tail -c "$((share + 1))" "$1"; } |
        awk -v zone="$(date +%z)" -v year="$(date +%Y)" -v this="$(date +%m)" '
            $1 ~ /^[0-9][0-9][0-9][0-9]\/[0-9][0-9]\/[0-9][0-9]$/ { day = $1; gsub("/", "-", day); $0 = day "T" $2 zone " nginx:" substr($0, 20) }
            length($1) == 3 && $3 ~ /^[0-9][0-9]:[0-9][0-9]:[0-9][0-9]$/ {
                month = (index("JanFebMarAprMayJunJulAugSepOctNovDec", $1) + 2) / 3
                $0 = sprintf("%d-%02d-%02dT%s%s", year - (month > this + 0), month, $2, $3, zone) substr($0, 16)
            }
            { print }'
}
# An API server may write its audit log here too, with the bodies of requests. `P` marks a line that continues in the next.
without_audit() { awk '/"apiVersion":"audit[.]k8s[.]io/ || is_open { is_open = $3 == "P"; next } { print }'; }
# PROGRAM: the logs of all its containers, oldest first. The newest log is always included, because it has the last messages.
container_logs() {
    local containers newest
    # shellcheck disable=SC2012 # the kubelet's names are plain
    containers=$(ls -tr "/var/log/pods/kube-system_$1-"*/"$1"/*.log 2>/dev/null)
    newest=$(printf '%s\n' "$containers" | tail -n 1)
    for container in $containers; do
        # Rotated logs have their time in their name.
        for file in "$container".* "$container"; do
            [ "$file" = "$newest" ] || is_recent "$file" || continue
            case $file in *.gz) gzip -dc "$file" ;; *) cat "$file" ;; esac
        done
    done | without_audit
}
sources=kernel
for file in "/var/log/haproxy.log" "/var/log/nginx/error.log"; do
    ! is_recent "$file" || sources="$sources file:$file"
done
for program in keepalived haproxy nginx nginx-proxy kube-vip kube-scheduler kube-controller-manager etcd kube-apiserver; do
    for folder in "/var/log/pods/kube-system_$program-"*/"$program"; do
        if [ -d "$folder" ]; then sources="$sources pod:$program"; break; fi
    done
done
for unit in $units; do sources="$sources unit:$unit"; done

# Each log gets an equal share of the bytes that the earlier logs have left.
set -- $sources
while [ $# -gt 0 ]; do
    share=$((left / $#)) which=${1#*:}
    case $1 in
    kernel) item journal logs/kernel.log "$share" journal _TRANSPORT=kernel ;;
    unit:*) item journal "logs/$which.log" "$share" journal -u "$which" ;;
    pod:*) item container "logs/$which.pod.log" "$share" container_logs "$which" ;;
    file:*) item journal "logs/$(printf '%s' "$which" | grep -Eo 'haproxy|nginx').file.log" "$share" log_file "$which" ;;
    esac
    left=$((left > used ? left - used : 0))
    shift
done
last_item
