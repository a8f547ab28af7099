# Read-only: the fact `kubernetes.workloads`, parsed by ClusterWorkloads. The values are namespaces; without any, it reads all.
. Access/Kubernetes/kubernetes-list.sh
set_up_api "$1" "$2" "$3" "$4"
shift 4

# Skip workloads without replicas. Most ReplicaSets are of that kind, kept as the history of Deployments.
workloads() {
    list_objects "$1" 'metadata.ownerReferences spec status' '
        function ended(at) {
            if (at == "metadata.ownerReferences" && seen[at ".controller"] == "true") owner = seen[at ".kind"] "/" seen[at ".name"]
            if (at != "") return
            if (seen["spec.replicas"] + 0) print "workload", "'"$2"'", seen["metadata.namespace"], seen["metadata.name"],
                seen["spec.replicas"], seen["status.readyReplicas"], owner
            owner = ""
        }'
}
read_namespace() {
    local within
    within=${1:+/namespaces/$1}
    list_objects /apis/policy/v1"$within"/poddisruptionbudgets \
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
        }' || return
    list_objects /apis/apps/v1"$within"/daemonsets 'metadata status' '
        function ended(at) {
            if (at == "") print "daemons", seen["metadata.namespace"], seen["metadata.name"],
                seen["status.desiredNumberScheduled"], seen["status.numberReady"], seen["metadata.generation"]
        }' || return
    workloads "/apis/apps/v1$within/replicasets" ReplicaSet && workloads "/apis/apps/v1$within/statefulsets" StatefulSet &&
        workloads "/api/v1$within/replicationcontrollers" ReplicationController
}
[ $# != 0 ] || set -- ''
for namespace; do read_namespace "$namespace" || exit; done
echo end
