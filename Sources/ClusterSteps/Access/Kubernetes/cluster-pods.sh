# $1 a field selector, where there is one.
. Access/Kubernetes/kubernetes-list.sh

list "/api/v1/pods${1:+?fieldSelector=$1}" \
    'metadata.labels= metadata.annotations metadata.ownerReferences spec.volumes status.conditions status.containerStatuses.state.waiting' '
    function ended(at) {
        if (at == "metadata.ownerReferences" && seen[at ".controller"] == "true")
            owner = owner seen[at ".kind"] "/" seen[at ".name"]
        if (at == "spec.volumes" && seen[at ".emptyDir"] != "") local = "local"
        if (at == "status.conditions" && seen[at ".type"] == "Ready") ready = seen[at ".status"]
        if (at == "status.containerStatuses.state.waiting") waiting = waiting seen[at ".reason"] " "
        if (at != "") return
        print "pod", seen["metadata.namespace"], seen["metadata.name"], seen["spec.nodeName"], seen["status.phase"],
            (seen["metadata.deletionTimestamp"] == "" ? "" : "terminating"), owner,
            (seen["metadata.annotations.kubernetes.io/config.mirror"] == "" ? "" : "mirror"), local, ready,
            seen["metadata.creationTimestamp"], waiting, seen["metadata.labels"]
        owner = local = ready = waiting = ""
    }' || exit
echo end
