# $1 folder, $2 server, $3 an aggregated API or nothing. Logs a line at the end of each request, until the moment in FOLDER/until:
# `MILLISECONDS r|w|a STATUS SECONDS`, and the error message if the request failed.
. Basics/milliseconds.sh

folder=$1
server=$2
behind=$3
newline='
'

request() { curl -q -sS -w '\n%{http_code} %{time_total}' --max-time 10 -K "$folder/curl" "$@" 2>&1; }

# A server-side apply also creates the ConfigMap.
write() {
    request -X PATCH -H 'Content-Type: application/apply-patch+yaml' \
        -d '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"rollbook-availability"},"data":{"at":"'"$1"'"}}' \
        "$server/api/v1/namespaces/kube-system/configmaps/rollbook-availability?fieldManager=rollbook&force=true"
}

repeat() {
    local now end answer succeeded result
    now=$(milliseconds)
    while read -r end <"$folder/until" && [ "$now" -lt "$end" ]; do
        case $1 in
        r) answer=$(request "$server/api/v1/namespaces/kube-system") ;;
        a) answer=$(request "$server/apis/$behind") ;;
        w) answer=$(write "$now") ;;
        esac
        succeeded=$?
        now=$(milliseconds)
        result=${answer##*"$newline"}
        case $succeeded:$result in
        0:2*) ;;
        0:*) result="$result $(said)" ;;
        *) result="000 ${result#* } $(said)" ;;
        esac
        printf '%s %s %s\n' "$now" "$1" "$result" >>"$folder/log"
        sleep 0.2
    done
}
said() { printf '%s' "${answer%"$newline"*}" | tr -cd ' -~' | cut -c1-600; }

[ -z "$behind" ] || repeat a &
repeat r &
repeat w
wait
rm -f -- "$folder/client.key"
