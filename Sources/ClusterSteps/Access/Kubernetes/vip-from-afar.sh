# Read-only: the fact `apiserver.vip-from-afar`, parsed by VIPFromAfar. $1 the API's URL through the VIP.
#
# This host has no kubeconfig, so the request is anonymous. It sends nothing that would need a verified server.
command -v curl >/dev/null 2>&1 || exit 127
curl -q --silent --insecure --globoff --noproxy '*' --max-time $((5 * ${timeout_factor:-1})) --write-out '\n%{http_code}\n' "$1/readyz?verbose"
echo "curl $?"
