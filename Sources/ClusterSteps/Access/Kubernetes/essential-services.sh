# Read-only: the fact `kubernetes.services`, parsed by EssentialServices.
# Sets: names wanted
. Access/Kubernetes/webhook-list.sh
set_up_api "$1" "$2" "$3" "$4"

# WORD PATH SELECTOR: a line for each slice, with `+NODE` for a ready endpoint and `-NODE` for any other. With the word `dns`, also
# a line for each ready pod.
slices() {
    list_objects "/apis/discovery.k8s.io/v1/$2?resourceVersion=0&labelSelector=$3" \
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
    list_objects "/api/v1/namespaces/$1/services?fieldSelector=metadata.name=$2" 'metadata spec.ports' '
        function ended(at) {
            if (at == "spec.ports" && port == "") port = seen[at ".port"]
            if (at == "") print "service", seen["metadata.namespace"], seen["metadata.name"], seen["spec.type"], seen["spec.clusterIP"], port
        }'
}
aggregated_apis() {
    list_objects /apis/apiregistration.k8s.io/v1/apiservices 'metadata spec.service' '
        function ended(at) {
            if (at == "" && seen["spec.service"] != "")
                print "api", seen["spec.group"], seen["spec.version"], seen["spec.service.namespace"], seen["spec.service.name"]
        }'
}

service default kubernetes || exit
slices dns namespaces/kube-system/endpointslices k8s-app=kube-dns || exit
users=$(list_webhooks && aggregated_apis) || exit
printf '%s\n' "$users"
# ROW…: sets `wanted` to the Services of webhooks and APIs, as NAMESPACE/NAME, and `names` to their names, each behind a comma.
note_services() {
    local row name one
    wanted=; names=
    for row; do
        case $row in "webhook$tab"* | "api$tab"*) row=${row#*"$tab"*"$tab"*"$tab"} ;; *) continue ;; esac
        name=${row#*"$tab"}
        one=${row%%"$tab"*}/${name%%"$tab"*}
        case "$wanted " in *" $one "*) continue ;; esac
        wanted="$wanted $one"
        names=$names,${one#*/}
    done
}
with_lines "$users" note_services
if [ -n "$wanted" ]; then
    found=$(slices endpoints endpointslices "kubernetes.io/service-name+in+(${names#,})") || exit
    printf '%s\n' "$found"
    # A Service of the type ExternalName works without endpoints.
    for one in $wanted; do
        case $found in *"endpoints$tab${one%/*}$tab${one#*/}$tab"*) continue ;; esac
        service "${one%/*}" "${one#*/}" || exit
    done
fi
echo end
