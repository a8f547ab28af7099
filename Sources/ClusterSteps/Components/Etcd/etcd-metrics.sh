# Defines `etcd_metrics`, which prints what this host's etcd serves over HTTP, or nothing. `find_etcd_metrics KUBERNETES` comes first.
# Reads: metrics_urls timeout_factor
# Sets: metrics_address
. Components/Etcd/known-etcd.sh

find_etcd_metrics() {
    local urls
    recall_etcd || { find_etcd_installation "$1"; note_etcd_tuning; }
    urls=,$metrics_urls
    case $urls in *,http://*) urls=${urls#*,http://} ;; *) urls=127.0.0.1:2381 ;; esac
    metrics_address=${urls%%,*}
}
etcd_metrics() {
    if command -v curl >/dev/null; then
        curl -q -gs --noproxy '*' --max-time $((3 * ${timeout_factor:-1})) "http://$metrics_address/metrics" 2>/dev/null
    elif command -v bash >/dev/null; then
        timeout 3 bash --norc -c 'exec 3<>"/dev/tcp/${0%:*}/${0##*:}" && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
            "$metrics_address" 2>/dev/null
    fi
}
