# $1 folder, $2 server, $3 an aggregated API or nothing: one line a request, `MILLISECONDS r|w|a STATUS`, at its end.
one() {
    kind=$1; shift
    while :; do
        number=$((number + 1))
        case $kind in
        r) code=$(request "$@" "$server/api/v1/namespaces/kube-system") ;;
        a) code=$(request "$@" "$server/apis/$behind") ;;
        w) code=$(request "$@" -X PATCH -H 'Content-Type: application/merge-patch+json' \
            -d "{\"data\":{\"number\":\"$number\"}}" "$server/api/v1/namespaces/kube-system/configmaps/rollbook-availability") ;;
        esac
        echo "$(date +%s%3N) $kind ${code:-000}" >>"$folder/log"
        sleep 0.2
    done
}
request() { curl -sS -o /dev/null -w '%{http_code}' --max-time 10 -K "$folder/curl" "$@" 2>/dev/null; }
folder=$1; server=$2; behind=$3; number=0
[ -z "$behind" ] || one a &
one r & one w
