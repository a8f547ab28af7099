# Moves the parked manifests of the control plane back.
. Kubernetes/control-plane-manifests.sh
. Kubernetes/end-back-off.sh
. Kubernetes/stuck-kubelet.sh

have_started() {
    for pod in $pods; do
        [ ! -f "$kubernetes/manifests/$pod.yaml" ] || is_running "$pod" || return 1
    done
}
for p in $pods; do
    [ -f "$kept/$p.yaml" ] || continue
    copy_file "$kept/$p.yaml" "$kubernetes/manifests/$p.yaml" && rm -f -- "$kept/$p.yaml" || exit 1
done
for p in $pods; do
    [ ! -f "$kubernetes/manifests/$p.yaml" ] || end_back_off "$kubernetes/manifests/$p.yaml" is_running "$p"
done
within 25 have_started || restart_kubelet
