# Renews a Node's Lease while the kubelet runs and its API server is down, and ends when that API server is back.
# $1 the kubelet's kubeconfig, $2 the Node, then the URLs of the other API servers.
#
# The node controller only asks whether `renewTime` has grown (`tryUpdateNodeHealth` in its source). So a renewal adds a millisecond, and
# the Lease still tells `health` and the gates when the kubelet was last heard.
kubeconfig=$1
node=$2
shift 2
rm -f -- "$0"
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY

as_kubelet() { GOMAXPROCS=1 timeout 5 kubectl --kubeconfig "$kubeconfig" --cache-dir=/dev/null/none "$@"; }
# URL
renew_through() {
    local old new
    set -- --server "$1" --tls-server-name kubernetes -n kube-node-lease
    old=$(as_kubelet "$@" get lease "$node" -o 'jsonpath={.spec.renewTime}') && [ -n "$old" ] || return 1
    new=$(date -u -d "$old + 0.001 seconds" +%Y-%m-%dT%H:%M:%S.%N) || return 1
    # Kubernetes takes exactly six digits, and Ubuntu 26.04's `date` ignores the width in `%6N`.
    new=${new%???}Z
    as_kubelet "$@" patch lease "$node" --type json --patch "[
        {\"op\": \"test\", \"path\": \"/spec/renewTime\", \"value\": \"$old\"},
        {\"op\": \"replace\", \"path\": \"/spec/renewTime\", \"value\": \"$new\"}]"
}
is_api_server_ready() { as_kubelet get --raw /readyz >/dev/null 2>&1; }

# If etcd is not stopped after all, a later outage is none of this run's business.
looks=0
while is_api_server_ready; do
    looks=$((looks + 1))
    [ "$looks" -le 12 ] || exit 0
    sleep 10
done

until is_api_server_ready; do
    for server; do
        systemctl is-active -q kubelet || break
        renew_through "$server" && break
    done
    sleep 10
done
