# Moves the parked manifests of the control plane back.
. Access/Kubernetes/control-plane-manifests.sh
. Access/Kubernetes/end-back-off.sh
. Access/Kubernetes/stuck-kubelet.sh
kubernetes=$1

have_started() {
    local pod
    for pod in $control_plane_pods; do
        [ ! -f "$kubernetes/manifests/$pod.yaml" ] || is_running "$pod" || return 1
    done
}
for pod in $control_plane_pods; do
    manifest=$kubernetes/manifests/$pod.yaml
    if [ -f "$parked_manifests/$pod.yaml" ]; then
        unpark "$parked_manifests/$pod.yaml" "$manifest"
    elif [ -f "$manifest" ]; then
        end_back_off "$manifest" is_running "$pod"
    fi
done
within 30 have_started || restart_kubelet
