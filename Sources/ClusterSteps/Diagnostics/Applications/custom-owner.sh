# Read-only: the fact `kubernetes.custom-owner`, parsed by CustomOwner. $1 the namespace, $2 KIND.GROUP, $3 the name.
. Access/Kubernetes/kubectl.sh

fields='owner{"\t"}{.metadata.deletionTimestamp}{"\t"}{.spec.replicas}{"\t"}{.spec.instances}{"\n"}'
K --namespace "$1" get "$2/$3" --ignore-not-found -o "jsonpath=$fields" || exit
echo end
