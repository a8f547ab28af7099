# Read-only: waits until HAProxy's exporter at $1 has metrics.
. Basics/shell-basics.sh
has_metrics() { curl -q -gs --noproxy '*' -m $((5 * ${timeout_factor:-1})) "http://$1/metrics" | grep -q '^haproxy_process_'; }
within 15 has_metrics "$1" || fail "HAProxy has loaded the section, but http://$1/metrics has no metrics"
