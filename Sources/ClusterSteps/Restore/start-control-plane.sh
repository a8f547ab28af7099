# Moves the parked manifests of the control plane back.
. Kubernetes/control-plane-manifests.sh
. Kubernetes/end-back-off.sh

for p in $pods; do
    [ -f "$kept/$p.yaml" ] || continue
    copy_file "$kept/$p.yaml" "$kubernetes/manifests/$p.yaml" && rm -f -- "$kept/$p.yaml" || exit 1
done
for p in $pods; do
    [ ! -f "$kubernetes/manifests/$p.yaml" ] || end_back_off "$kubernetes/manifests/$p.yaml" is_running "$p"
done
