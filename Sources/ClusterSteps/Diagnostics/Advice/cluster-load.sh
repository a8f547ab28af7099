# Read-only: the fact `kubernetes.load`, parsed by ClusterLoad.
. Diagnostics/Health/system-pods.sh
set_up_api "$1" "$2" "$3" "$4"

find_api_pods || exit
list_objects /api/v1/nodes 'metadata status.allocatable' '
    function ended(at,   has) {
        has = "status.allocatable."
        if (at == "") print "room", seen["metadata.name"], seen[has "cpu"], seen[has "memory"], seen[has "pods"]
    }' || exit
list_objects '/api/v1/pods?resourceVersion=0&fieldSelector=status.phase!=Succeeded,status.phase!=Failed' \
    'metadata.ownerReferences spec.containers.resources.requests spec.tolerations' "$system_rule"'
    function ended(at) {
        judge(at, "spec")
        if (at == "metadata.ownerReferences") owner = seen[at ".kind"]
        if (at == "spec.containers") {
            containers++; cpu = cpu seen[at ".resources.requests.cpu"] " "; memory = memory seen[at ".resources.requests.memory"] " "
        }
        if (at != "") return
        print "pod", seen["spec.nodeName"], seen["metadata.namespace"], owner, containers, cpu, memory, (isSystem ? "system" : "")
        owner = containers = cpu = memory = ""
    }' || exit
list_objects /api/v1/services metadata 'function ended(at) { if (at == "") print "service", seen["metadata.namespace"] }' || exit
list_objects /apis/networking.k8s.io/v1/networkpolicies metadata 'function ended(at) { if (at == "") print "policy" }' || exit
list_objects /apis/apps/v1/daemonsets spec.template.spec.containers '
    function ended(at) { if (at == "spec.template.spec.containers") print "daemon", seen[at ".image"] }' || exit
for kind in clusterrolebinding rolebinding; do
    list_objects "/apis/rbac.authorization.k8s.io/v1/${kind}s" 'metadata subjects roleRef' '
        function ended(at) {
            if (at == "subjects" && seen[at ".name"] ~ /^system:(anonymous|unauthenticated)$/) isOpen = 1
            if (at != "") return
            if (isOpen) print "open", seen["metadata.namespace"], seen["metadata.name"], seen["roleRef.name"]
            isOpen = 0
        }' || exit
done
echo end
