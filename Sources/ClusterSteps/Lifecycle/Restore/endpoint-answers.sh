# Read-only: the fact `host.answers` for $1, an API's ADDRESS:PORT. A load balancer without servers gives no HTTP status.
command -v curl >/dev/null 2>&1 || { echo unable; exit 0; }
status=$(curl -q -sk --noproxy '*' --max-time $((5 * ${timeout_factor:-1})) -o /dev/null -w '%{http_code}' "https://$1/livez")
[ "$status" = 000 ] || echo answers
