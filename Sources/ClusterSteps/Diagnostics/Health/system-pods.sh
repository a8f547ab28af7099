# Decides which pods belong to the system, for `health` and `advise`; all others are applications.
#
# Network and storage plugins choose their own namespaces, so a pod outside of kube-system counts by what it is:
# - It has one of Kubernetes' two critical priority classes.
# - It uses the host's network and tolerates every taint, as it must in order to run before the pod network does.
# - It serves an aggregated API. Only a script that has called `find_api_pods` sees that; `health` checks these APIs themselves.
#
# `system_rule` is a piece of an awk program for `list_objects`, whose OBJECTS must have the tolerations. Call `judge(at, SPEC)` first in
# `ended`; at the end of an object, `isSystem` then has the result. SPEC is the path of the pod's spec.
# Sets: api_pods system_rule
. Access/Kubernetes/kubernetes-list.sh

system_rule='
    function judge(at, spec,   isCritical, runsEverywhere, servesAPI) {
        if (at == spec ".tolerations" && seen[at ".key"] == "" && seen[at ".effect"] ~ /^(NoSchedule)?$/) toleratesAll = 1
        if (at != "") return
        isCritical = seen[spec ".priorityClassName"] ~ /^system-(node|cluster)-critical$/
        runsEverywhere = seen[spec ".hostNetwork"] == "true" && toleratesAll
        servesAPI = index(ENVIRON["api_pods"], " " seen["metadata.namespace"] "/" seen["metadata.name"] " ")
        isSystem = seen["metadata.namespace"] == "kube-system" || isCritical || runsEverywhere || servesAPI
        toleratesAll = 0
    }'

# ROWS: the values of the rows `found`, each once.
found_in() { case $1 in *found*) with_input "$1" awk -F '\t' '$1 == "found" && !known[$2]++ { print $2 }' ;; esac; }

# Prints the namespaces besides kube-system that have a DaemonSet of the system; the API server cannot select pods by the rule.
plugin_namespaces() {
    local daemons
    daemons=$(list_objects '/apis/apps/v1/daemonsets?resourceVersion=0&fieldSelector=metadata.namespace!=kube-system' \
        'metadata spec.template.spec.tolerations' "$system_rule"'
        function ended(at) {
            judge(at, "spec.template.spec")
            if (at == "" && isSystem && seen["metadata.namespace"] != "kube-system") print "found", seen["metadata.namespace"]
        }') || return
    found_in "$daemons"
}

find_api_pods() {
    local services one slices targets target
    api_pods=' '
    services=$(list_objects /apis/apiregistration.k8s.io/v1/apiservices spec.service '
        function ended(at) { if (at == "spec.service") print "found", seen[at ".namespace"] "/" seen[at ".name"] }') || return
    for one in $(found_in "$services"); do
        slices=/apis/discovery.k8s.io/v1/namespaces/${one%/*}/endpointslices
        targets=$(list_objects "$slices?labelSelector=kubernetes.io/service-name=${one#*/}" endpoints.targetRef '
            function ended(at) { if (at == "endpoints.targetRef") print "found", seen[at ".namespace"] "/" seen[at ".name"] }') || return
        for target in $(found_in "$targets"); do api_pods="$api_pods$target "; done
    done
    export api_pods
}
