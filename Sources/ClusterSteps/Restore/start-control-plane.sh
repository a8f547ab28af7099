# Moves the parked manifests of the control plane back.
. Kubernetes/control-plane-manifests.sh

for p in $pods; do
    from=$kept/$p.yaml; new=$kubernetes/manifests/.rollbook-$p.yaml
    [ -f "$from" ] || continue
    cp -p -- "$from" "$new" && sync "$new" && mv -T -- "$new" "$kubernetes/manifests/$p.yaml" && rm -f -- "$from" || exit 1
done
sync "$kubernetes/manifests"
