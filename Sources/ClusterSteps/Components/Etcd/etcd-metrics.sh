# Defines `etcd_metrics`, which prints what this host's etcd serves over HTTP, or nothing. It replaces its subshell.
#
# $1 is empty, and $2 the folder of kubernetes.
. Components/Etcd/known-etcd.sh

recall_etcd || { find_installation; note_monitoring; }
v=$metrics_urls; address=127.0.0.1:2381
case ,$v in *,http://*) v=,$v; address=${v#*,http://}; address=${address%%,*} ;; esac
etcd_metrics() {
    if command -v curl >/dev/null; then
        exec curl -q -gs --noproxy '*' --max-time $((3 * ${timeout_factor:-1})) "http://$address/metrics" 2>/dev/null
    elif command -v bash >/dev/null; then
        # shellcheck disable=SC2016 # expanded by bash
        timeout 3 bash --norc -c 'exec 3<>"/dev/tcp/${0%:*}/${0##*:}" && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
            "$address" 2>/dev/null
    fi
}
