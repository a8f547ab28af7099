# What a stop of this host's etcd means for an API server that has no other.
#
#   drain_api_server_of URL       before etcd stops; URL is that of etcd's clients
#   end_drained_api_server URL    just before etcd's pod is stopped
#   end_blocking_api_server URL   while the kubelet is to start etcd
#   restart_api_server_of URL     once etcd runs
#   recover_api_server_of URL     the same after an outage of etcd, in which the kubelet may have started
#
# Without etcd, such an API server cannot leave the Service `kubernetes`, and holds each request for 34 s. From 1.33 on, that includes
# those of its master's kubelet, which updates a static pod's mirror before it starts the pod. A closed port refuses at once.
# Reads: etcd_servers kubernetes
. Access/Kubernetes/api-server-drain.sh
. Access/Kubernetes/pod-replacement.sh
. Access/Kubernetes/stuck-kubelet.sh
. Access/Kubernetes/yaml-values.sh

etcd_client_url() (
    pick_flag "$kubernetes/manifests/etcd.yaml" advertise-client-urls
    echo "${picked%%,*}"
)
has_only_this_etcd() {
    find_etcd_servers
    case ${etcd_servers%,} in
    '' | *,*) return 1 ;;
    "$1") return 0 ;;
    # Another port there may be a proxy to all members.
    *//127.0.0.1:"${1##*:}" | *//localhost:"${1##*:}" | *//\[::1\]:"${1##*:}") return 0 ;;
    *) return 1 ;;
    esac
}
is_used_by_kubelet() {
    local own port used
    pick_api_server_flag advertise-address; own=$picked
    pick_api_server_flag secure-port; port=$picked
    used=$(server_of "$kubernetes/kubelet.conf" | tr -d '[]')
    case ${used#https://} in
    "$own:$port" | "127.0.0.1:$port" | "localhost:$port" | "::1:$port") return 0 ;;
    *) return 1 ;;
    esac
}
listening_api_servers() {
    local id
    for id in $(processes kube-apiserver); do
        refuses_connections "$id" || echo "$id"
    done
}

drain_api_server_of() (
    has_only_this_etcd "$1" || exit 0
    drain_api_server
)
# URL: this also finds an etcd whose process is not recognised.
is_port_open() { grep -Eqs ":$(printf %04X "${1##*:}") [0:]+ 0A " /proc/net/tcp /proc/net/tcp6; }
# It serves no client at this time.
end_blocking_api_server() (
    ! is_port_open "$1" || exit 0
    has_only_this_etcd "$1" && is_used_by_kubelet || exit 0
    for id in $(listening_api_servers); do
        env kill -KILL "$id" 2>/dev/null
    done
)
is_api_server_down() {
    [ -f "$kubernetes/manifests/kube-apiserver.yaml" ] && has_only_this_etcd "$1" && [ -z "$(listening_api_servers)" ]
}
# Its watches would keep the old etcd from ending. The kubelet starts its new pod after 10 s, and so after etcd's.
end_drained_api_server() (
    if is_api_server_down "$1"; then relabel "$kubernetes/manifests/kube-apiserver.yaml"; fi
)
# A new pod ends a drained API server, and the back-off of one that has crashed.
restart_api_server_of() (
    if is_api_server_down "$1"; then replace_pod kube-apiserver; fi
)
# COMPONENT OLD_PROCESSES OLD_UIDS
has_started_pod() {
    has_new_pod "$1" "$3" && return 0
    if [ "$1" = etcd ]; then has_new_etcd "$2"; else is_restarted "$1" "$2"; fi
}
# SECONDS COMPONENT OLD_PROCESSES OLD_UIDS: follows a change of the manifest. A kubelet that starts no new pod is restarted.
ensure_new_pod() (
    systemctl is-active kubelet >/dev/null || exit 0
    if is_cut_off_since_boot; then seconds=1; else seconds=$1; fi
    within "$seconds" has_started_pod "$2" "$3" "$4" && exit 0
    stop_by_signal still_running "$3" etcd kube-apiserver kube-controller-manager kube-scheduler
)
# A kubelet that has never reached this API server does not replace its pod, so each would wait for the other; see stuck-kubelet.sh.
recover_api_server_of() (
    is_api_server_down "$1" || exit 0
    old_servers=$(processes kube-apiserver)
    old_pods=$(pod_uids kube-apiserver)
    replace_pod kube-apiserver || exit
    is_used_by_kubelet || exit 0
    ensure_new_pod 25 kube-apiserver "$old_servers" "$old_pods"
)
# OLD_PROCESSES: whether the kubelet has replaced etcd's pod.
has_new_etcd() {
    local now
    now=$(processes etcd) || return 1
    [ -n "$now" ] || end_blocking_api_server "$(etcd_client_url)"
    [ -n "$now" ] && ! have_one_in_common "$1" "$now"
}
