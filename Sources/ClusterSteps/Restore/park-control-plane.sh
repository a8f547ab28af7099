# Moves the manifests of the control plane away, and waits until its processes have ended.
. Kubernetes/control-plane-manifests.sh

umask 077; mkdir -p "$kept"; manifest=$kubernetes/manifests/kube-apiserver.yaml
port=$(sed -n 's/^ *- --secure-port=//p' "$manifest" 2>/dev/null); port=$(printf :%04X "${port:-6443}")
listens() {
    cat /proc/net/tcp /proc/net/tcp6 2>/dev/null \
        | awk -v port="$port" '$4 == "0A" && substr($2, length($2) - 4) == port { found = 1 } END { exit !found }'
}
for p in $pods; do
    from=$kubernetes/manifests/$p.yaml
    [ -f "$from" ] || continue
    cp -p -- "$from" "$kept/.$p.new" && sync "$kept/.$p.new" && mv -T -- "$kept/.$p.new" "$kept/$p.yaml" \
        && rm -f -- "$from" || exit 1
done
sync "$kubernetes/manifests"; i=0
for p in $pods; do
    while is_running "$p"; do
        i=$((i + 1)); [ "$i" -lt 900 ] || { echo "$p still runs 90 s after its manifest left" >&2; exit 1; }
        if [ "$p" = kube-apiserver ] && ! listens; then
            left=30
            while [ -d "$process" ] && [ "$left" -gt 0 ]; do left=$((left - 1)); i=$((i + 1)); sleep 0.1; done
            [ ! -d "$process" ] || env kill -KILL "${process##*/}"
        fi
        sleep 0.1
    done
done
