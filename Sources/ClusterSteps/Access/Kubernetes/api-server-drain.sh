# Defines `drain_api_server`, which comes before a change of the API server's manifest.
#
# After a first SIGTERM, an API server finishes its requests, and then waits for watches that never end. After a second, it exits at
# once. The drain sends the first, so that the kubelet's is the second and saves its 30 s. If no change follows, the API server exits
# within its request timeout, and the kubelet starts it again.
# Reads: kubernetes
# Sets: has_api_answered known_addresses
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/static-pod.sh
. Basics/shell-basics.sh
. Basics/step-warning.sh

# REASON
warn_of_failed_requests() { warn "requests of pods may have failed: $1. Look for failing or restarted pods: kubectl get pods -A"; }

# PROCESS: whether it is gone, or is seen to listen on no port.
refuses_connections() {
    local listening open
    [ -d "/proc/$1" ] || return 0
    listening=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" { print "socket:[" $10 "]" }')
    open=$(find "/proc/$1/fd" -type l -printf '%l\n' 2>/dev/null)
    [ -n "$listening" ] && [ -n "$open" ] || return 1
    printf '%s\n' "$open" | grep -qxF -- "$listening"
    [ "$?" = 1 ]
}

service_addresses() {
    run_kubectl -n default get endpointslice kubernetes -o 'jsonpath={range .endpoints[*]}{.addresses[0]}{"\n"}{end}'
}
# A failure leaves the last answer in `known_addresses`.
read_service_addresses() {
    local answer
    answer=$(service_addresses) || return 1
    known_addresses=$answer
}
# ADDRESS ADDRESSES: prints its index, and fails if it is not among them.
index_among() { printf '%s\n' "$2" | awk -v own="$1" '$0 == own { print NR - 1; found = 1 } END { exit !found }'; }
# PROCESS ADDRESS: an API server that has just started is about to join the Service.
has_joined_or_ended() {
    [ -d "/proc/$1" ] || return 0
    read_service_addresses || return 1
    has_api_answered=yes
    index_among "$2" "$known_addresses"
}
# ADDRESS: succeeds if the Service `kubernetes` lacks this API server, or has no other. Otherwise it removes the address, and fails.
#
# An API server leaves the Service by itself, but closes its port before kube-proxy has followed. Each API server repairs the
# EndpointSlice every 10 s, so this needs no rollback, and may have to be repeated.
try_to_leave_service() {
    local index
    read_service_addresses || return 1
    [ "$known_addresses" != "$1" ] || return 0
    index=$(index_among "$1" "$known_addresses") || return 0
    run_kubectl -n default patch endpointslice kubernetes --type json --patch "[
        {\"op\": \"test\", \"path\": \"/endpoints/$index/addresses/0\", \"value\": \"$1\"},
        {\"op\": \"remove\", \"path\": \"/endpoints/$index\"}]"
    # By default, kube-proxy writes its rules at most once a second.
    sleep 1.2
    return 1
}

# Where a drain does not fit, this does nothing, and the kubelet stops the API server by itself.
drain_api_server() (
    api_manifest=$kubernetes/manifests/kube-apiserver.yaml
    [ -f "$api_manifest" ] || exit 0
    # Only the kubelet runs this hook.
    ! grep -q preStop "$api_manifest" || exit 0
    # shellcheck disable=SC2046 # a list of processes
    set -- $(processes kube-apiserver)
    [ "$#" = 1 ] || exit 0
    ! refuses_connections "$1" || exit 0
    systemctl is-active -q kubelet || exit 0
    # The EndpointSlice is then the operator's, and nothing would repair it.
    pick_api_server_flag endpoint-reconciler-type
    [ "$picked" != none ] || exit 0
    # A probe can have a grace period of its own; the longest one cuts no request.
    grace=$(sed -n 's/^ *terminationGracePeriodSeconds: *\([0-9]*\).*/\1/p' "$api_manifest" | sort -n | tail -n 1)
    # 10 s is the default timeout of a webhook. With these flags, the API server ends its watches by itself.
    last_requests=10
    if grep -Eq -- '--shutdown-(watch-termination|send-retry)' "$api_manifest"; then last_requests=${grace:-30}; fi

    # kubectl needs many seconds on an overloaded master.
    set_up_kubectl "$kubernetes" 127.0.0.1 6443 20
    pick_api_server_flag advertise-address
    own_address=$picked
    has_api_answered=no
    if ! within 15 has_joined_or_ended "$1" "$own_address" >/dev/null 2>&1; then
        # Pods do not use an API server that is seen to be outside the Service.
        [ "$has_api_answered" = no ] || exit 0
        ! refuses_connections "$1" || exit 0
        warn_of_failed_requests 'the API server was not drained, because kubectl could not read its EndpointSlice'
        exit 0
    fi
    is_component "/proc/$1" || exit 0
    has_left=no
    if within 40 try_to_leave_service "$own_address" >/dev/null 2>&1; then has_left=yes; fi
    # The Service has no other API server.
    [ "$known_addresses" != "$own_address" ] || exit 0
    # An API server that has left has just answered, so its port is not checked: in that time, another could put it back into the Service.
    if [ "$has_left" = no ]; then
        warn_of_failed_requests 'the API server was not seen to leave its EndpointSlice before it stopped'
        # The kubelet has sent the first signal meanwhile, and a second would cut the open requests.
        ! refuses_connections "$1" || exit 0
    fi
    is_component "/proc/$1" || exit 0
    # The signal also helps an API server that is still in the Service, because one that loses its etcd holds each request.
    env kill -TERM "$1"
    # With --shutdown-delay-duration, it serves until other load balancers have noticed.
    within "${grace:-30}" refuses_connections "$1"
    within "$last_requests" test ! -d "/proc/$1" || :
)
