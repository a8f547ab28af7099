# Moves the parked manifests of the control plane back.
. Kubernetes/control-plane-manifests.sh
. Kubernetes/end-back-off.sh

for p in $pods; do
    from=$kept/$p.yaml; new=$kubernetes/manifests/.rollbook-$p.yaml
    [ -f "$from" ] || continue
    cp -p -- "$from" "$new" && sync "$new" && mv -T -- "$new" "$kubernetes/manifests/$p.yaml" && rm -f -- "$from" || exit 1
done
sync "$kubernetes/manifests" || exit 1
for p in $pods; do
    [ ! -f "$kubernetes/manifests/$p.yaml" ] || end_back_off "$kubernetes/manifests/$p.yaml" is_running "$p"
done
