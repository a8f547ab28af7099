# Read-only: the fact `etcd.activity`, parsed by EtcdActivity. $1 the folder of kubernetes.
#
# The first sample is taken before the other facts of the batch, so that there is usually no need to wait for the second.
. Components/Etcd/etcd-counters.sh
find_etcd_metrics "$1"

# etcd's counters start with its process, so only its log says what happened lately.
recent_log() {
    if [ "$etcd_form" = unit ]; then
        timeout 3 journalctl -q -u etcd --since=-15min -o short-iso
    else
        find "/var/log/pods" -path '*/kube-system_etcd-*/etcd/*.log*' ! -name '*.gz' -mmin -15 -exec tail -q -c 4000000 {} +
    fi 2>/dev/null
}
[ -n "${found_counters-}" ] || found_counters=$(counters)
echo '[before]'; printf '%s\n' "$found_counters"
echo '[log]'
recent_log | LC_ALL=C grep -aE 'raft[.]node: [0-9a-f]+ (elected|changed) leader|"slow fdatasync"' |
    awk '{ row[NR % 200] = match($0, / at term [0-9]+/) ? $1 " election " substr($0, RSTART + 9, RLENGTH - 9) : $1 " slow" }
        END { for (n = NR > 200 ? NR - 199 : 1; n <= NR; n++) print row[n % 200] }'
pick "$found_counters" 'taken_at '
read_ticks
left=$((40 - (ticks - ${picked:-$ticks})))
[ "$left" -le 0 ] || sleep "0.$((left / 10))$((left % 10))"
echo '[after]'; counters
echo '[election]'; echo "$election_timeout"
echo '[clock]'; date +%s
echo '[end]'
