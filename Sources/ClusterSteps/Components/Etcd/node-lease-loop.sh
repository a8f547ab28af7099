# Renews a Node's Lease while the kubelet runs and its API server is down, and ends when that API server is back.
# $1 the kubelet's kubeconfig, $2 the Node, then the URLs of the other API servers.
#
# It never renews while the kubelet could do so, because that would hide a broken kubelet.
kubeconfig=$1
node=$2
shift 2
rm -f -- "$0"
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY

as_kubelet() { GOMAXPROCS=1 timeout 5 kubectl --kubeconfig "$kubeconfig" --cache-dir=/dev/null/none "$@"; }
# URL…
renew() {
    local server
    for server; do
        as_kubelet --server "$server" --tls-server-name kubernetes -n kube-node-lease patch lease "$node" --type merge \
            --patch "{\"spec\": {\"renewTime\": \"$(date -u +%Y-%m-%dT%H:%M:%S.%6NZ)\"}}" && return
    done
}

was_down=
while sleep 10; do
    if as_kubelet get --raw /readyz >/dev/null 2>&1; then
        [ -z "$was_down" ] || exit 0
    else
        was_down=yes
        if systemctl is-active -q kubelet; then renew "$@"; fi
    fi
done
