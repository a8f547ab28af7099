# Read-only: the fact `kubernetes.own-writes`, parsed by OwnWrites. A dry run goes through the webhooks, but stores nothing.
#
# A new API server exits if it cannot update its default roles. Only the API server knows which webhooks a write matches, with all
# their selectors and conditions.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"

of_server='clusterrole/system:basic-user clusterrolebinding/system:basic-user role/extension-apiserver-authentication-reader
    rolebinding/system::extension-apiserver-authentication-reader configmap/extension-apiserver-authentication flowschema/catch-all'
of_kubeadm='configmap/kubeadm-config daemonset/kube-proxy deployment/coredns'
as_server='--as=system:apiserver --as-group=system:masters'
patching='-n kube-system patch --type=merge -p {}'
creating='create clusterrole system:rollbook-dry-run --verb=get --non-resource-url=/version'

# Usually every write passes, and one kubectl for many objects shows that.
all_pass() (
    kubectl_timeout=4
    run_kubectl $as_server $patching $of_server --dry-run=server &&
        run_kubectl $as_server $creating --dry-run=server &&
        run_kubectl $patching $of_kubeadm --dry-run=server
)
# OBJECT, then kubectl's arguments.
try() {
    local object said
    object=$1; shift
    said=$(run_kubectl "$@" --dry-run=server 2>&1) || printf 'failed\t%s\t%s\n' "$object" "$(printf '%s' "$said" | tr '\t\n' '  ' | cut -c1-400)"
}

if all_pass >/dev/null 2>&1; then echo end; exit; fi
run_kubectl get --raw /version >/dev/null || exit
# Try all writes in parallel, because each may wait for the full timeout of a webhook that does not answer.
for object in $of_server; do try "$object" $as_server $patching "$object" & done
try 'a new clusterrole' $as_server $creating &
for object in $of_kubeadm; do try "$object" $patching "$object" & done
wait
echo end
