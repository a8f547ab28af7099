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
renew() {
    local server
    systemctl is-active -q kubelet || return
    for server; do
        renew_through "$server" && return
    done
}

manifest_time() { stat -c %z "${kubeconfig%/*}/manifests/etcd.yaml" 2>/dev/null; }
first_manifest_time=$(manifest_time)
# On a bad disk, /readyz can fail and recover before etcd is stopped. So it cannot tell alone that the outage is over.
has_new_manifest() {
    local now
    now=$(manifest_time) && [ "$now" != "$first_manifest_time" ]
}

looks=0
while :; do
    looks=$((looks + 1))
    if is_api_server_ready; then
        has_new_manifest && exit 0
        # If etcd is not stopped after all, a later outage is none of this run's business.
        [ "$looks" -le 12 ] || exit 0
    else
        renew "$@"
    fi
    sleep 10
done
