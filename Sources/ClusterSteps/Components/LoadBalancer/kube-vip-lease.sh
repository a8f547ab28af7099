# Read-only: the fact `kubevip.lease`, parsed by KubeVIP.
. Access/Kubernetes/kubectl.sh
pod=$(grep -ls 'image:.*kube-vip' "$kubernetes"/manifests/* | head -n 1)
setting() { sed -n "/name: *$1\$/{n;s/^ *value: *//p;}" "$pod" | tr -d "\"'" | grep . || echo "$2"; }
if [ -n "$pod" ] && [ "$(setting cp_enable false)" = true ]; then
    namespace=$(setting cp_namespace kube-system) name=$(setting vip_leasename plndr-cp-lock) holder=
    if [ "$(setting vip_leaderelection false)" = true ]; then
        holder=$(K -n "$namespace" get lease "$name" -o 'jsonpath={.spec.holderIdentity}') || exit
    fi
    printf 'lease\t%s\t%s\t%s\t%s\n' "$namespace" "$name" "$holder" "$(setting vip_nodename "$(uname -n)")"
fi
echo end
