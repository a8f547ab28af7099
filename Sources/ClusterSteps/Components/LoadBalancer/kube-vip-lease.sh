# Read-only: the fact `kubevip.lease`, parsed by KubeVIP.
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/kube-vip-pod.sh
. Access/Kubernetes/kubelet-files.sh

# The name under which this kube-vip takes the lease. Its own manifest generator gives it the name of the Node.
own_name() {
    if grep -q 'fieldPath: *.\{0,1\}spec\.nodeName' "$kube_vip"; then default=$(kubelet_node_name); else default=$(uname -n); fi
    kube_vip_setting vip_nodename "$default"
}
if [ -n "$kube_vip" ]; then
    namespace=$(kube_vip_setting cp_namespace kube-system) name=$(kube_vip_setting vip_leasename plndr-cp-lock) holder=
    if [ "$(kube_vip_setting vip_leaderelection false)" = true ]; then
        holder=$(K -n "$namespace" get lease "$name" -o 'jsonpath={.spec.holderIdentity}') || exit
    fi
    printf 'lease\t%s\t%s\t%s\t%s\n' "$namespace" "$name" "$holder" "$(own_name)"
fi
echo end
