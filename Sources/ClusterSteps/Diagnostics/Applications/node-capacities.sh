# Read-only: the fact `kubernetes.node-capacities`, parsed by NodeCapacities.
. Access/Kubernetes/kubernetes-list.sh
set_up_api "$1" "$2" "$3" "$4"

list_objects /api/v1/nodes 'metadata.labels= status.allocatable' '
    function ended(at) {
        if (at == "") print "capacity", seen["metadata.name"], seen["status.allocatable.cpu"], seen["status.allocatable.memory"],
            seen["status.allocatable.pods"], seen["metadata.labels"]
    }' || exit
echo end
