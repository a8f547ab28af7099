# Read-only: the fact `apiserver.vip-from-afar`, parsed by VIPFromAfar. $1 where the VIP leads.
#
# This host has no kubeconfig, so it asks as anybody may, and sends nothing that would need a verified server.
command -v curl >/dev/null 2>&1 || exit 127
curl -q --silent --insecure --globoff --noproxy '*' --max-time 5 --write-out '\n%{http_code}\n' "$1/readyz?verbose"
echo "curl $?"
