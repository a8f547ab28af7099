# Read-only: the fact `kubernetes.workloads`, parsed by ClusterWorkloads.
. Access/Kubernetes/kubernetes-list.sh

list /apis/policy/v1/poddisruptionbudgets \
    'metadata.ownerReferences spec.selector.matchLabels= spec.selector.matchExpressions.values status' '
    function ended(at) {
        if (at == "spec.selector.matchExpressions")
            rules = rules seen[at ".key"] " " seen[at ".operator"] seen[at ".values"] ";"
        if (at == "metadata.ownerReferences") owners = owners seen[at ".kind"] "/" seen[at ".name"] " "
        if (at != "") return
        print "budget", seen["metadata.namespace"], seen["metadata.name"], seen["status.disruptionsAllowed"],
            seen["status.currentHealthy"], seen["status.desiredHealthy"], seen["status.expectedPods"],
            (seen["spec.selector"] == "" ? "" : "selects"), seen["spec.selector.matchLabels"], rules, owners
        rules = owners = ""
    }' || exit
list /apis/apps/v1/daemonsets metadata '
    function ended(at) { if (at == "") print "daemons", seen["metadata.namespace"], seen["metadata.name"] }' || exit
# Skip workloads without replicas. Most ReplicaSets are of that kind, kept as the history of Deployments.
workloads() {
    list "$1" 'metadata spec status' '
        function ended(at) {
            if (at == "" && seen["spec.replicas"] + 0) print "workload", "'"$2"'", seen["metadata.namespace"], seen["metadata.name"],
                seen["spec.replicas"], seen["status.readyReplicas"]
        }'
}
workloads /apis/apps/v1/replicasets ReplicaSet && workloads /apis/apps/v1/statefulsets StatefulSet &&
    workloads /api/v1/replicationcontrollers ReplicationController || exit
echo end
