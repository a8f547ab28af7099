# $1 node, $2 seconds, the rest flags; then the pods that are left, by the script that follows.
. Access/Kubernetes/kubectl.sh

node=$1; seconds=$2; shift 2
calls=$limit; limit=$((seconds + 15))
K drain "$node" --timeout="${seconds}s" "$@"
printf 'drain\t%s\n' "$?"
limit=$calls; set -- "spec.nodeName=$node"
. Access/Kubernetes/cluster-pods.sh
