# Read-only: the fact `kubernetes.own-writes`, parsed by OwnWrites. A dry run goes through the webhooks, but stores nothing.
#
# A new API server exits if it cannot update its default roles. Only the API server knows which webhooks a write matches, with all
# their selectors and conditions.
. Access/Kubernetes/kubectl.sh
K get --raw /version >/dev/null || exit

# OBJECT, then kubectl's arguments.
try() {
    object=$1; shift
    said=$(K "$@" --dry-run=server 2>&1) || printf 'failed\t%s\t%s\n' "$object" "$(printf '%s' "$said" | tr '\t\n' '  ' | cut -c1-400)"
}
as_server() { object=$1; shift; try "$object" --as=system:apiserver --as-group=system:masters "$@"; }

# Try all writes in parallel, because each may wait for the full timeout of a webhook that does not answer.
for object in clusterrole/system:basic-user clusterrolebinding/system:basic-user role/extension-apiserver-authentication-reader \
    rolebinding/system::extension-apiserver-authentication-reader configmap/extension-apiserver-authentication flowschema/catch-all; do
    as_server "$object" -n kube-system patch "$object" --type=merge -p '{}' &
done
as_server 'a new clusterrole' create clusterrole system:rollbook-dry-run --verb=get --non-resource-url=/version &
for object in configmap/kubeadm-config daemonset/kube-proxy deployment/coredns; do
    try "$object" -n kube-system patch "$object" --type=merge -p '{}' &
done
wait
echo end
