# Drains the node $1 within $2 seconds, with the other values as flags. Then prints the pods that are left.
. Access/Kubernetes/pod-list.sh
set_up_api "$1" "$2" "$3" "$4"
shift 4

node=$1
seconds=$2
shift 2
(
    kubectl_timeout=$((seconds + 15))
    run_kubectl drain "$node" --timeout="${seconds}s" "$@"
)
printf 'drain\t%s\n' "$?"
list_pods "spec.nodeName=$node" || exit
echo end
