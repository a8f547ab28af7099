# Defines `end_back_off MANIFEST COMMAND…`: relabels the pod unless the command succeeds within 5 s of the first call.
#
# A pod that has been crashing is held back for up to 5 min, even if its manifest was away meanwhile. With another label it is a new pod.
# A restart of the kubelet would do, too, but without an API server a new kubelet takes 20 to 30 s to mount a pod's volumes.
. Kubernetes/manifest-editing.sh
end_back_off() {
    held=$1; shift; : "${held_until:=$(($(date +%s) + 5))}"
    # A manifest that cannot be relabelled says so, and the caller goes on waiting: the back-off ends by itself.
    within $((held_until - $(date +%s))) "$@" || (relabel "$held") || :
}
