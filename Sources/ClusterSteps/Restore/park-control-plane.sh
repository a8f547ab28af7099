# Moves the manifests of the control plane away, and waits until its processes have ended.
. Kubernetes/control-plane-manifests.sh
. General/file-writing.sh

umask 077; mkdir -p "$kept"
for p in $pods; do
    from=$kubernetes/manifests/$p.yaml
    [ -f "$from" ] || continue
    copy_file "$from" "$kept/$p.yaml" && rm -f -- "$from" || exit 1
done
sync "$kubernetes/manifests"; i=0
for p in $pods; do
    while is_running "$p"; do
        i=$((i + 1)); [ "$i" -lt 900 ] || { echo "$p still runs 90 s after its manifest left" >&2; exit 1; }
        if [ "$p" = kube-apiserver ] && [ "$i" -ge 30 ]; then env kill -KILL "${process##*/}" 2>/dev/null; fi
        sleep 0.1
    done
done
