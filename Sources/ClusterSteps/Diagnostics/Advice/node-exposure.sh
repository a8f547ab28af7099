# Read-only: the fact `node.exposure`, parsed by NodeExposure. $1 the node's address, as in a URL.
#
# Query the kubelet anonymously, so that flags, drop-ins and defaults all count. Keep only the HTTP status.
. Access/Kubernetes/kubelet-files.sh
read_kubelet
status() { curl -q -gsk --noproxy '*' -m $((3 * ${timeout_factor:-1})) -o /dev/null -w '%{http_code}\n' "$1" 2>/dev/null; }
# FLAG KEY: the kubelet's flag, else that key of its configuration.
setting() { kubelet_flag "$1" || kubelet_setting "$2"; }
port=$(setting port port)
echo '[anonymous]'
status "https://$1:${port:-10250}/healthz"
port=$(setting read-only-port readOnlyPort)
case $port in '' | 0) port=10255 ;; esac
echo '[read-only]'
echo "$port $(status "http://$1:$port/healthz")"
echo '[plugins]'
cat "/etc/cni/net.d"/*.conf "/etc/cni/net.d"/*.conflist "/etc/cni/net.d"/*.json 2>/dev/null |
    grep -o '"type" *: *"[^"]*"' | sed 's/.*"\([^"]*\)"$/\1/' | sort -u
echo '[end]'
