# Drains the API server for a kubelet of another minor version.
#
#   drain_for_kubelet                before the kubelet's restart
#   end_pods_of_old_kubelet CHECK    after it; CHECK tells whether the new kubelet is healthy
#
# Such a kubelet usually gives the static pods other uids. It starts new pods, and kills the old ones as soon as it reaches the API. By then the
# new API server would have clients, and would lose its etcd.
# Reads: kubernetes
# Sets: of_old_kubelet
# shellcheck disable=SC2086 # a list of components
. Access/Kubernetes/api-server-of-etcd.sh
. Access/Kubernetes/stuck-kubelet.sh

of_old_kubelet=
static_components() {
    local name
    for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
        if [ -f "$kubernetes/manifests/$name.yaml" ]; then echo "$name"; fi
    done
}
drain_for_kubelet() {
    local name
    [ -f "$kubernetes/manifests/kube-apiserver.yaml" ] || return 0
    [ -n "$(listening_api_servers)" ] || return 0
    drain_api_server
    [ -z "$(listening_api_servers)" ] || return 0
    for name in $(static_components); do
        of_old_kubelet="$of_old_kubelet $(processes "$name")"
    done
}
end_pods_of_old_kubelet() {
    local names
    [ -n "$of_old_kubelet" ] || return 0
    signal_processes TERM still_running "$of_old_kubelet" kube-apiserver
    # etcd goes on running unless the new kubelet is seen to start pods.
    within 60 is_restarted kube-apiserver "$of_old_kubelet" || return 0
    within 10 "$1" || return 0
    names=$(static_components)
    end_processes still_running "$of_old_kubelet" $names || :
}
