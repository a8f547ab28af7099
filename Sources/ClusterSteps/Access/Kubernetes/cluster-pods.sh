# Read-only: the fact `kubernetes.pods`, parsed by ClusterPods. $1 a field selector, where there is one.
. Access/Kubernetes/pod-list.sh
set_up_api "$1" "$2" "$3" "$4"
shift 4

list_pods "${1-}" || exit
echo end
