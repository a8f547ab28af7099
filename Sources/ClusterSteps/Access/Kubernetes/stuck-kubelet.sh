# For a kubelet that has not reached an API server since it started, as after a reboot without etcd.
#
# Such a kubelet does not stop a pod whose manifest was removed, so it does not start the successor of a changed pod (`deletePod` in the
# kubelet's source). The API would wait for etcd, and etcd for the API. A restarted kubelet knows only the current manifests, and leaves the
# old processes alone.
#
#   is_cut_off_since_boot      whether it is pointless to wait for the kubelet to stop a pod
#   restart_kubelet            ends the script unless the new one stays up
#   stop_by_signal COMMAND…    restarts the kubelet, then ends the processes that the command prints
#   await_end SECONDS COMMAND… waits for the end of processes that were asked to stop, and kills an API server after 3 s
# Reads: component kubernetes
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Kubernetes/control-plane-processes.sh
. Basics/shell-basics.sh
# Nearly every pod from the API, such as kube-proxy, has a token mounted until it is deleted or the host boots. A static pod has none.
# A kubelet without a kubeconfig, as on an etcd host, waits for no API server.
is_cut_off_since_boot() {
    grep -qs '/volumes/kubernetes.io~projected/' /proc/self/mounts
    [ "$?" = 1 ] && [ -e "$kubernetes/kubelet.conf" ] && systemctl is-active kubelet >/dev/null
}
kubelet_process() { systemctl show --property=MainPID --value kubelet; }
replace_kubelet() { systemctl restart kubelet || fail 'the kubelet cannot be restarted: see journalctl -u kubelet'; }
restart_kubelet() {
    local new_kubelet
    replace_kubelet
    new_kubelet=$(kubelet_process)
    sleep 5
    [ "${new_kubelet:-0}" != 0 ] && [ "$(kubelet_process)" = "$new_kubelet" ] ||
        fail 'the kubelet does not stay up: see journalctl -u kubelet'
}
# SIGNAL COMMAND…: succeeds once no process is left.
signal_processes() {
    local left
    left=$(shift && "$@")
    [ -n "$left" ] || return 0
    env kill -s "$1" $left 2>/dev/null
    return 1
}
# COMMAND…
have_ended() { [ -z "$("$@")" ]; }
have_ended_with_api_server_killed() {
    local id
    for id in $("$@"); do
        if is_component "/proc/$id" && [ "$component" = kube-apiserver ]; then env kill -KILL "$id" 2>/dev/null; fi
    done
    have_ended "$@"
}
# An API server gets only 3 s, because it waits up to a minute for watches that never end, or for a dead etcd.
await_end() {
    local remaining=$(($1 - 3))
    shift
    within 3 have_ended "$@" || within "$remaining" have_ended_with_api_server_killed "$@"
}
# COMMAND…
end_processes() { signal_processes TERM "$@" || await_end 10 "$@" || signal_processes KILL "$@"; }
# The old kubelet may not have noticed that a manifest was removed, and would start the pod again. The processes may still serve from
# memory, so they are killed only once a kubelet is running that can start new ones.
stop_by_signal() {
    restart_kubelet
    end_processes "$@"
}
