# Read-only: the fact `kubernetes.custom-owner`, parsed by CustomOwner. $1 the namespace, $2 KIND.GROUP, $3 the name.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4

fields='owner{"\t"}{.metadata.deletionTimestamp}{"\t"}{.spec.replicas}{"\t"}{.spec.instances}{"\n"}'
run_kubectl --namespace "$1" get "$2/$3" --ignore-not-found -o "jsonpath=$fields" || exit
echo end
