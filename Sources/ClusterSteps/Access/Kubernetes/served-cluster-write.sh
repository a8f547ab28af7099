# If the Lease already exists, an interrupted check left it behind.
. Access/Kubernetes/kubectl.sh

leases=/apis/coordination.k8s.io/v1/namespaces/kube-system/leases
lease='{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"rollbook-proof"}}'
said=$(printf '%s' "$lease" | K create --raw "$leases" -f - 2>&1) || case $said in
    *AlreadyExists*) ;;
    *) printf '%s\n' "$said" >&2; exit 1 ;;
esac
K delete --raw "$leases/rollbook-proof" >/dev/null
