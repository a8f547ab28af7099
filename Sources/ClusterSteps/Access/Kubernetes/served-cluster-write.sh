# If the Lease already exists, an interrupted check left it behind.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"

leases=/apis/coordination.k8s.io/v1/namespaces/kube-system/leases
lease='{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"rollbook-proof"}}'
said=$(printf '%s' "$lease" | run_kubectl create --raw "$leases" -f - 2>&1) || case $said in
    *AlreadyExists*) ;;
    *) printf '%s\n' "$said" >&2; exit 1 ;;
esac
run_kubectl delete --raw "$leases/rollbook-proof" >/dev/null
