# Read-only: the fact `kubernetes.services`, parsed by EssentialServices.
. Access/Kubernetes/webhook-list.sh

# WORD PATH SELECTOR: a line for each slice, with `+NODE` for a ready endpoint and `-NODE` for any other. With the word `dns`, also
# a line for each ready pod.
slices() {
    list "/apis/discovery.k8s.io/v1/$2?resourceVersion=0&labelSelector=$3" \
        'metadata.labels endpoints.addresses endpoints.conditions endpoints.targetRef ports' '
        function ended(at,   isReady) {
            if (at == "endpoints") {
                isReady = seen[at ".conditions.ready"] != "false"
                nodes = nodes (isReady ? "+" : "-") seen[at ".nodeName"] " "
                if (isReady && "'"$1"'" == "dns") pods[++podCount] = seen[at ".targetRef.name"] OFS seen[at ".nodeName"] OFS seen[at ".addresses"]
            }
            if (at == "ports" && seen[at ".protocol"] == "UDP" && port == "") port = seen[at ".port"]
            if (at != "") return
            print "'"$1"'", seen["metadata.namespace"], seen["metadata.labels.kubernetes.io/service-name"], nodes
            while (podCount) print "dns-pod", pods[podCount--], port
            nodes = port = ""
        }'
}
# NAMESPACE NAME
service() {
    list "/api/v1/namespaces/$1/services?fieldSelector=metadata.name=$2" 'metadata spec.ports' '
        function ended(at) {
            if (at == "spec.ports" && port == "") port = seen[at ".port"]
            if (at == "") print "service", seen["metadata.namespace"], seen["metadata.name"], seen["spec.type"], seen["spec.clusterIP"], port
        }'
}
aggregated_apis() {
    list /apis/apiregistration.k8s.io/v1/apiservices 'metadata spec.service' '
        function ended(at) {
            if (at == "" && seen["spec.service"] != "")
                print "api", seen["spec.group"], seen["spec.version"], seen["spec.service.namespace"], seen["spec.service.name"]
        }'
}

service default kubernetes || exit
slices dns namespaces/kube-system/endpointslices k8s-app=kube-dns || exit
users=$(list_webhooks && aggregated_apis) || exit
printf '%s\n' "$users"
wanted=$(printf '%s\n' "$users" | awk -F '\t' '$1 == "webhook" || $1 == "api" { print $4 "/" $5 }' | sort -u)
if [ -n "$wanted" ]; then
    names=$(printf '%s\n' "$wanted" | sed 's|.*/||' | paste -s -d , -)
    found=$(slices endpoints endpointslices "kubernetes.io/service-name+in+($names)") || exit
    printf '%s\n' "$found"
    # A Service of the type ExternalName works without endpoints.
    for one in $wanted; do
        printf '%s\n' "$found" | tr '\t' / | grep -qF "endpoints/$one/" || service "${one%/*}" "${one#*/}" || exit
    done
fi
echo end
