# $1 action, $2 unit, $3 kubeadm's folder, $4 server, $5 the loop, $6 where files live meanwhile.
#
# Asked as clients do, without any proxy: where admin.conf has a name, the certificates need not have the VIP's address.
. Kubernetes/api-endpoint.sh
. Kubernetes/aggregated-apis.sh

folder=$6/$2
active() { systemctl is-active -q "$2"; }
clear() {
    systemctl stop "$2" 2>/dev/null
    systemctl reset-failed "$2" 2>/dev/null
    [ ! -d "$folder" ] || ask -X DELETE "$server/api/v1/namespaces/kube-system/configmaps/rollbook-availability" >/dev/null 2>&1
    rm -rf -- "$folder"
}
ask() { curl -sS --max-time 5 -K "$folder/curl" "$@"; }
field() { sed -n "s/^ *$1: *//p" "$2/admin.conf" | head -n1 | base64 -d; }
server=$4; port=${4##*:}; named=$(endpoint "$3/admin.conf"); [ -z "$named" ] || server=https://$named:$port
case $1 in
look) active "$@" ;;
stop) clear "$@"; exit 0 ;;
start)
    ! active "$@" || exit 0
    umask 077; mkdir -p "$folder" || exit 1
    field certificate-authority-data "$3" >"$folder/ca.crt"
    field client-certificate-data "$3" >"$folder/client.crt"
    field client-key-data "$3" >"$folder/client.key"
    {
        printf 'cacert = "%s"\ncert = "%s"\nkey = "%s"\n' "$folder/ca.crt" "$folder/client.crt" "$folder/client.key"
        printf 'noproxy = "*"\nuser-agent = "rollbook"\n'
        address=${4#https://}; [ -z "$named" ] || printf 'resolve = "%s:%s:%s"\n' "$named" "$port" "${address%:*}"
    } >"$folder/curl"
    ask -o /dev/null -X POST -H 'Content-Type: application/json' "$server/api/v1/namespaces/kube-system/configmaps" \
        -d '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"rollbook-availability"}}' || exit 1
    behind=
    for api in $(ask "$server/apis/apiregistration.k8s.io/v1/apiservices" | aggregated); do
        [ "$(ask -o /dev/null -w '%{http_code}' "$server/apis/$api" 2>/dev/null)" != 200 ] || { behind=$api; break; }
    done
    printf '%s' "$behind" >"$folder/behind"; printf '%s' "$5" >"$folder/loop"
    systemd-run -q --unit="$2" --property=RuntimeMaxSec=43200 --property=Nice=5 \
        /bin/sh "$folder/loop" "$folder" "$server" "$behind" || exit 1
    ;;
report)
    if [ ! -f "$folder/log" ]; then
        [ -f "$folder.count" ] || { echo 'nothing was measured: the host was restarted meanwhile' >&2; exit 1; }
        cat "$folder.count"; exit 0
    fi
    systemctl stop "$2" 2>/dev/null
    sort -n "$folder/log" | awk -v behind="$(cat "$folder/behind" 2>/dev/null)" '
        !first { first = $1; good["r"] = $1; good["w"] = $1; good["a"] = $1 }
        { last = $1; sent[$2]++; if ($3 !~ /^2/) { failed[$2]++; next } }
        { if ($1 - good[$2] > gap[$2]) gap[$2] = $1 - good[$2]; good[$2] = $1 }
        END {
            for (kind in sent) if (last - good[kind] > gap[kind]) gap[kind] = last - good[kind]
            printf "seconds %d\n", (last - first) / 1000
            printf "read %d %d %d\n", sent["r"], failed["r"], gap["r"]
            printf "write %d %d %d\n", sent["w"], failed["w"], gap["w"]
            if (behind) printf "behind %d %d %d %s\n", sent["a"], failed["a"], gap["a"], behind
        }' >"$folder.count.new" && mv "$folder.count.new" "$folder.count" || exit 1
    cat "$folder.count"
    clear "$@"; exit 0 ;;
esac
