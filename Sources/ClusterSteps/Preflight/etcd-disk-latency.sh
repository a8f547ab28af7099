# Read-only: the fact `host.etcd-disk`, parsed by EtcdDiskLatency. $1 is empty, and $2 the folder of kubernetes.
. Etcd/etcd-access.sh

address=$(flag listen-metrics-urls | tr , '\n' | sed -n 's#^http://##p' | head -n 1); address=${address:-127.0.0.1:2381}
echo '[metrics]'
if command -v curl >/dev/null; then
    curl -gs --noproxy '*' --max-time 3 "http://$address/metrics" 2>/dev/null
elif command -v bash >/dev/null; then
    # shellcheck disable=SC2016 # expanded by bash
    timeout 3 env -u BASH_ENV bash --norc -c 'exec 3<>"/dev/tcp/${0%:*}/${0##*:}" && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
        "$address" 2>/dev/null
fi | grep -E '^etcd_disk_(wal_fsync|backend_commit)_duration_seconds_bucket'
echo '[end]'
