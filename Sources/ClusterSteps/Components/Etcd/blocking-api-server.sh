# Defines `end_blocking_api_server`, for the time in which the kubelet is to start this host's etcd.
#
# From 1.33 on, a master's kubelet uses that master's own API server, and before it starts a static pod it updates the pod's mirror
# there. An API server whose only etcd is down holds each such request for 34 s, while one that is gone refuses at once. It serves
# no client meanwhile, and the kubelet starts it again.
# shellcheck disable=SC2154 # the including script sets `kubernetes` and `client`
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/manifest-flags.sh
has_only_this_etcd() {
    find_etcd_servers
    case ${etcd_servers%,} in
    '' | *,*) return 1 ;;
    "$client") return 0 ;;
    # Another port there may be a proxy to all members.
    *//127.0.0.1:"${client##*:}" | *//localhost:"${client##*:}" | *//\[::1\]:"${client##*:}") return 0 ;;
    *) return 1 ;;
    esac
}
is_used_by_kubelet() {
    pick_api_server_flag advertise-address; own=$picked
    pick_api_server_flag secure-port; own=$own:$picked
    used=$(sed -n 's|^ *server: *https://||p' "$kubernetes/kubelet.conf" 2>/dev/null | tr -d '[]')
    [ "$used" = "$own" ]
}
end_blocking_api_server() {
    has_only_this_etcd && is_used_by_kubelet || return 0
    for process in /proc/[0-9]*; do
        if is_component "$process" && [ "$component" = kube-apiserver ]; then
            env kill -KILL "${process##*/}" 2>/dev/null
        fi
    done
}
