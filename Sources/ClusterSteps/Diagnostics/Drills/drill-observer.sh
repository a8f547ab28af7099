# $1 action, $2 the drill, $3 the folder of kubernetes; for `start` then the VIP, its port, the timeout, and the Python script.
. Basics/shell-basics.sh
. Access/Kubernetes/api-endpoint.sh
folder=/run/rollbook-drill/$2
unit=rollbook-drill-clients
case $1 in
start)
    command -v python3 >/dev/null || fail 'python3 is not installed, and the clients of a drill need it'
    systemctl stop "$unit" 2>/dev/null
    umask 077
    rm -rf "${folder%/*}"
    mkdir -p "$folder" && printf %s "$7" >"$folder/clients.py" || exit 1
    # Raise the clients' priority: on a busy master, their own pauses would count as gaps of the cluster.
    systemd-run -q --collect --unit="$unit" -p Nice=-15 -p "RuntimeMaxSec=$6" -p "WorkingDirectory=$folder" \
        python3 clients.py "$3/admin.conf" "$4" "$5" "$(find_endpoint_name "$3/admin.conf"; echo "${tls_name:-$4}")" || exit 1
    within 40 test -s "$folder/counts" || {
        systemctl stop "$unit"
        fail "no client gets through the VIP: journalctl -u $unit"
    }
    ;;
note)
    grep -qs "^${4%% *}" "$folder/notes" || echo "$4" >>"$folder/notes"
    cat "$folder/notes"
    ;;
look) cat "$folder/counts" ;;
stop)
    systemctl stop "$unit" 2>/dev/null
    cat "$folder/counts"
    ;;
esac
