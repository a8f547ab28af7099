# Read-only: the fact `kubernetes.pod-addresses`, parsed by RecordedPodAddresses.
. Access/Kubernetes/kubernetes-list.sh
set_up_api "$1" "$2" "$3" "$4"

list_objects /api/v1/pods 'metadata spec status' '
    function ended(at) {
        if (at != "" || seen["spec.hostNetwork"] == "true" || seen["metadata.deletionTimestamp"] != "") return
        print "pod", seen["metadata.uid"], seen["metadata.namespace"], seen["metadata.name"], seen["status.podIP"],
            seen["metadata.creationTimestamp"]
    }' || exit
echo end
