# $1 action, $2 unit, $3 kubeadm's folder, $4 server, $5 the loop, $6 folder for temporary files, $7 time limit in seconds.
#
# Connects as clients do, without a proxy. If admin.conf has a DNS name, the certificates may lack the VIP's address.
. Basics/file-writing.sh
. Basics/milliseconds.sh
. Access/Kubernetes/api-endpoint.sh
. Access/Kubernetes/aggregated-apis.sh

action=$1
unit=$2
kubeconfig=$3/admin.conf
vip=${4#https://}
port=${4##*:}
loop=$5
folder=$6/$2
seconds=$7
find_endpoint_name "$kubeconfig"
server=https://${tls_name:-${vip%:*}}:$port
umask 077

ask() { curl -q -sS --max-time 5 -K "$folder/curl" "$@"; }
field() { sed -n "s/^ *$1: *//p" "$kubeconfig" | head -n1 | base64 -d; }

write_credentials() {
    field certificate-authority-data >"$folder/ca.crt"
    field client-certificate-data >"$folder/client.crt"
    field client-key-data >"$folder/client.key"
    {
        printf 'cacert = "%s"\ncert = "%s"\nkey = "%s"\n' "$folder/ca.crt" "$folder/client.crt" "$folder/client.key"
        printf 'noproxy = "*"\nuser-agent = "rollbook"\n'
        [ -z "$tls_name" ] || [ "$tls_name" = "${vip%:*}" ] || printf 'resolve = "%s:%s:%s"\n' "$tls_name" "$port" "${vip%:*}"
    } >"$folder/curl"
}

start() {
    local services behind api
    # The steps of all hosts in a batch run this at the same time.
    mkdir -p "$folder" && exec 9<"$folder" && flock -w 50 9 || exit 1
    echo $(($(milliseconds) + seconds * 1000)) | replace "$folder/until" || exit 1
    ! systemctl is-active -q "$unit" || exit 0
    [ -f "$folder/log" ] || echo first
    write_credentials
    if ! services=$(ask "$server/apis/apiregistration.k8s.io/v1/apiservices"); then
        if [ -f "$folder/log" ]; then rm -f -- "$folder/client.key"; else rm -rf -- "$folder"; fi
        exit 1
    fi
    behind=
    for api in $(printf '%s\n' "$services" | aggregated); do
        [ "$(ask -o /dev/null -w '%{http_code}' "$server/apis/$api" 2>/dev/null)" = 200 ] || continue
        behind=$api
        break
    done
    printf '%s' "$behind" >"$folder/behind"
    printf '%s' "$loop" >"$folder/loop"
    rm -f -- "$folder.count"
    echo "$(milliseconds) start" >>"$folder/log"
    systemctl reset-failed "$unit" 2>/dev/null
    systemd-run -q --unit="$unit" --property=Nice=5 /bin/sh "$folder/loop" "$folder" "$server" "$behind"
}

# If the loop stopped at its limit, the time until the next start is not measured and does not count as a gap.
count() {
    sort -n "$folder/log" | awk -v behind="$(cat "$folder/behind" 2>/dev/null)" '
        function end_stretch(kind) {
            for (kind in good) if (last - good[kind] > gap[kind]) gap[kind] = last - good[kind]
            total += last - first
            first = last = 0
        }
        $2 == "start" { end_stretch(); next }
        !first { first = good["r"] = good["w"] = good["a"] = $1 }
        { last = $1; sent[$2]++ }
        $3 !~ /^2/ { failed[$2]++; if (++listed <= 1000) print "failed " $0; next }
        { if ($1 - good[$2] > gap[$2]) gap[$2] = $1 - good[$2]; good[$2] = $1 }
        END {
            end_stretch()
            printf "seconds %d\n", total / 1000
            printf "read %d %d %d\n", sent["r"], failed["r"], gap["r"]
            printf "write %d %d %d\n", sent["w"], failed["w"], gap["w"]
            if (behind) printf "behind %d %d %d %s\n", sent["a"], failed["a"], gap["a"], behind
        }'
}

# Keep the count, in case the admin machine did not receive the answer.
keep_count() {
    local counted
    systemctl stop "$unit" 2>/dev/null
    if [ -f "$folder/log" ]; then
        counted=$(count) && printf '%s\n' "$counted" | replace "$folder.count" || exit 1
    elif [ ! -f "$folder.count" ]; then
        echo 'the host was restarted meanwhile' >&2
        exit 1
    fi
}

delete_config_map() {
    [ -d "$folder" ] || return 0
    write_credentials
    ask -X DELETE "$server/api/v1/namespaces/kube-system/configmaps/rollbook-availability" >/dev/null 2>&1
}

case $action in
look) systemctl is-active -q "$unit" ;;
start) start ;;
stop)
    systemctl stop "$unit" 2>/dev/null
    delete_config_map
    rm -rf -- "$folder"
    ;;
report | relieve)
    keep_count
    # The master that takes over writes the same ConfigMap.
    [ "$action" = relieve ] || delete_config_map
    rm -rf -- "$folder"
    cat "$folder.count"
    echo "clock $(milliseconds)"
    ;;
esac
