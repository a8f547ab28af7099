# Read-only: the fact `etcd.activity`, parsed by EtcdActivity. $1 is empty, and $2 the folder of kubernetes.
. Components/Etcd/etcd-metrics.sh

counters() {
    etcd_metrics | grep -E '^etcd_(server_proposals_failed_total|(disk_wal_fsync_duration|network_peer_round_trip_time)_seconds_(sum|count))'
}
# etcd's counters start with its process, so only its log says what happened lately.
recent_log() {
    if [ "$form" = unit ]; then
        timeout 3 journalctl -q -u etcd --since=-15min -o short-iso
    else
        find "/var/log/pods" -path '*/kube-system_etcd-*/etcd/*.log*' ! -name '*.gz' -mmin -15 -exec tail -q -c 4000000 {} +
    fi 2>/dev/null
}
echo '[before]'; counters
echo '[log]'
recent_log | LC_ALL=C grep -aE 'raft[.]node: [0-9a-f]+ (elected|changed) leader|"slow fdatasync"' |
    sed -E 's/ .* at term ([0-9]+).*/ election \1/; t; s/ .*/ slow/' | tail -n 200
sleep 0.4
echo '[after]'; counters
echo '[election]'; flag election-timeout; echo
echo '[clock]'; date +%s
echo '[end]'
