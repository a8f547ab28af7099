# Defines `counters`, which prints a sample of etcd's counters and its time.
# Sets: ticks
. Components/Etcd/etcd-metrics.sh

# Sets `ticks` to the uptime in hundredths of a second.
read_ticks() {
    { read -r ticks _ </proc/uptime; } 2>/dev/null || ticks=1.00
    ticks=${ticks%.*}${ticks#*.}
}
counters() {
    etcd_metrics | grep -E '^etcd_(server_proposals_failed_total|(disk_wal_fsync_duration|network_peer_round_trip_time)_seconds_(sum|count))'
    read_ticks
    echo "taken_at $ticks"
}
