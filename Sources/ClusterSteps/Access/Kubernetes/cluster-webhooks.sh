# Read-only: the fact `kubernetes.webhooks`, parsed by ClusterWebhooks.
. Access/Kubernetes/webhook-list.sh
set_up_api "$1" "$2" "$3" "$4"

list_webhooks || exit
list_objects /apis/discovery.k8s.io/v1/endpointslices 'metadata.labels endpoints.conditions' '
    function ended(at) {
        if (at == "endpoints.conditions" && seen[at ".ready"] == "true") ready = ready "+"
        if (at != "") return
        print "endpoints", seen["metadata.namespace"], seen["metadata.labels.kubernetes.io/service-name"], ready
        ready = ""
    }' || exit
echo end
