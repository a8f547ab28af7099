# Read-only: the fact `kubernetes.troubled-pods`, parsed by TroubledPods.
#
# The lists come from the API server's cache: from etcd, finding the pods without a node means reading all of them.
. Access/Kubernetes/kubernetes-list.sh

statuses='status.containerStatuses.state.waiting status.containerStatuses.state.terminated
    status.containerStatuses.lastState.terminated status.initContainerStatuses.state.waiting'
for namespace in kube-system kube-flannel calico-system; do
    list "/api/v1/namespaces/$namespace/pods?resourceVersion=0" "metadata.ownerReferences spec status.conditions $statuses" '
        function pod() { return seen["metadata.namespace"] "/" seen["metadata.name"] OFS seen["spec.nodeName"] OFS owner }
        function ended(at,   last) {
            if (at == "metadata.ownerReferences") owner = seen[at ".kind"] "/" seen[at ".name"]
            if (at == "status.conditions" && seen[at ".type"] == "Ready") { ready = seen[at ".status"]; since = seen[at ".lastTransitionTime"] }
            if (at ~ /[.]state[.]waiting$/ && (reason == "" || reason == "PodInitializing")) reason = seen[at ".reason"]
            if (at == "status.containerStatuses") {
                last = at (seen[at ".state.terminated"] != "" ? ".state" : ".lastState") ".terminated"
                if (seen[last] != "") endings[++endingCount] = seen[at ".restartCount"] OFS seen[last ".reason"] OFS seen[last ".exitCode"] \
                    OFS seen[last ".startedAt"] OFS seen[last ".finishedAt"]
            }
            if (at != "") return
            if (seen["status.phase"] !~ /Succeeded|Failed/ && seen["metadata.deletionTimestamp"] == "" && owner !~ /^Job\//) {
                print "pod"
                if (ready != "True" && seen["spec.nodeName"] != "")
                    print "unready", pod(), (since == "" ? seen["metadata.creationTimestamp"] : since), reason
                while (endingCount) print "ending", pod(), endings[endingCount--]
            }
            owner = ready = since = reason = ""; endingCount = 0
        }' || exit
done
list '/api/v1/pods?resourceVersion=0&fieldSelector=spec.nodeName=,status.phase=Pending' 'metadata status.conditions' '
    function ended(at) {
        if (at == "status.conditions" && seen[at ".type"] == "PodScheduled") { reason = seen[at ".reason"]; why = substr(seen[at ".message"], 1, 200) }
        if (at != "") return
        if (reason != "SchedulingGated" && seen["metadata.deletionTimestamp"] == "")
            print "pending", seen["metadata.namespace"], seen["metadata.name"], seen["metadata.creationTimestamp"], why
        reason = why = ""
    }' || exit
printf 'clock\t%s\n' "$(date -u +%s)"
echo end
