# Read-only: the fact `host.etcd-disk`, parsed by EtcdDiskLatency.
echo '[metrics]'
if command -v curl >/dev/null; then
    curl -s --noproxy '*' --max-time 3 http://127.0.0.1:2381/metrics 2>/dev/null
elif command -v bash >/dev/null; then
    timeout 3 env -u BASH_ENV bash --norc -c 'exec 3<>/dev/tcp/127.0.0.1/2381 && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && cat <&3' 2>/dev/null
fi | grep -E '^etcd_disk_(wal_fsync|backend_commit)_duration_seconds_bucket'
echo '[end]'
