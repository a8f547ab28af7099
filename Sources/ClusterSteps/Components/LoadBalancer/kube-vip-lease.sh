# Read-only: the fact `kubevip.lease`, parsed by KubeVIP.
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/kube-vip-pod.sh
. Access/Kubernetes/kubelet-files.sh
. Components/LoadBalancer/kube-vip-processes.sh
set_up_kubectl "$1" "$2" "$3" "$4"
find_kube_vip
read_kubelet

# The name under which this kube-vip takes a lease. Its own manifest generator gives it the name of the Node.
own_name() {
    local default
    if grep -q 'fieldPath: *.\{0,1\}spec\.nodeName' "$kube_vip"; then default=$(kubelet_node_name); else default=$(uname -n); fi
    kube_vip_setting vip_nodename "$default"
}
# With ARP, kube-vip always elects a holder, and with routing tables never.
has_vip_lease() {
    if kube_vip_has bgp_enable; then kube_vip_has vip_leaderelection; else kube_vip_has vip_arp; fi
}
has_services_lease() { kube_vip_has vip_arp && kube_vip_has svc_enable && ! kube_vip_has bgp_enable && ! kube_vip_has svc_election; }
# PURPOSE NAME: the name may begin with a namespace. The row ends with the holder and its last renewal, or with kubectl's error.
print_lease() {
    local namespace answer
    case $2 in */*) namespace=${2%%/*} ;; *) namespace=$(kube_vip_setting cp_namespace kube-system) ;; esac
    printf 'lease\t%s\t%s\t%s\t' "$1" "$namespace" "${2#*/}"
    if answer=$(run_kubectl -n "$namespace" get lease "${2#*/}" --ignore-not-found -o 'jsonpath={.spec.holderIdentity} {.spec.renewTime}' 2>&1); then
        printf 'ok\t'
    else
        printf 'no\t'
    fi
    printf '%s\n' "${answer:-}" | tail -n 1 | tr '\t' ' '
}

if [ -n "$kube_vip" ]; then
    vip=$(resolved "$(kube_vip_address)")
    printf 'pod\t%s\t%s\t%s\t%s\n' "$kube_vip" "$(own_name)" "$vip" "$(kube_vip_setting port 6443)"
    kube_vip_processes "$vip" | sed 's/^/process\t/'
    ! has_address "$vip" || printf 'address\t%s\n' "$vip"
    for name in vip_leaseduration vip_renewdeadline vip_retryperiod; do
        printf 'setting\t%s\t%s\n' "$name" "$(kube_vip_setting "$name" '')"
    done
    for name in svc_election lb_enable vip_preserve_on_leadership_loss; do
        ! kube_vip_has "$name" || printf 'on\t%s\n' "$name"
    done
    if has_vip_lease; then print_lease api "$(kube_vip_setting vip_leasename plndr-cp-lock)"; fi
    if has_services_lease; then print_lease services "$(kube_vip_setting svc_leasename plndr-svcs-lock)"; fi
fi
echo end
