# Defines `list_pods [FIELD_SELECTOR]`, which prints the rows of ClusterPods.
# Sets: affinity_key node_terms placement_columns placement_objects progress_columns progress_objects
. Access/Kubernetes/kubernetes-list.sh

# The columns of PodProgress.
progress_objects='status.containerStatuses.state.running status.containerStatuses.lastState.terminated
    status.containerStatuses.state.terminated status.initContainerStatuses.state.waiting'
progress_columns='
    function words(at) { return seen[at ".reason"] (seen[at ".message"] == "" ? "" : ": " substr(seen[at ".message"], 1, 240)) }
    function note_progress(at) {
        if (at == "status.conditions" && seen[at ".type"] == "Ready") {
            since = seen[at ".lastTransitionTime"]
            unready = words(at)
        }
        else if (at == "status.conditions" && seen[at ".type"] == "PodScheduled" && seen[at ".status"] != "True") obstacle = words(at)
        else if (at ~ /[.]state[.]waiting$/ && obstacle ~ /^(PodInitializing|ContainerCreating)?$/) obstacle = words(at)
        else if (at == "status.containerStatuses.state.terminated") obstacle = seen[at ".reason"] ": exit code " seen[at ".exitCode"]
        else if (at == "status.containerStatuses") {
            if (seen[at ".state.running.startedAt"] > started) started = seen[at ".state.running.startedAt"]
            if (seen[at ".restartCount"] + 0 > restarts + 0) {
                restarts = seen[at ".restartCount"]
                ending = seen[at ".lastState.terminated.reason"]
            }
        }
    }
    function take_progress(   columns) {
        if (seen["status.reason"] != "") obstacle = words("status")
        columns = seen["spec.restartPolicy"] OFS since OFS started OFS restarts OFS ending OFS (obstacle == "" ? unready : obstacle)
        since = started = restarts = ending = obstacle = unready = ""
        return columns
    }'

# The columns of PodPlacement.
affinity_key=requiredDuringSchedulingIgnoredDuringExecution
node_terms=spec.affinity.nodeAffinity.$affinity_key.nodeSelectorTerms
placement_objects="spec.containers.resources.requests spec.nodeSelector= spec.tolerations spec.volumes.persistentVolumeClaim
    spec.affinity.podAntiAffinity.$affinity_key $node_terms.matchExpressions.values $node_terms.matchFields.values"
placement_columns='
    function note_placement(at) {
        if (at == "spec.containers.resources.requests") {
            cpu = cpu seen[at ".cpu"] " "
            memory = memory seen[at ".memory"] " "
        }
        else if (at == "spec.tolerations")
            tolerations = tolerations seen[at ".key"] (seen[at ".operator"] == "Exists" ? "" : "=" seen[at ".value"]) ":" seen[at ".effect"] " "
        else if (at == "spec.volumes.persistentVolumeClaim") claims = claims seen[at ".claimName"] " "
        else if (at ~ /podAntiAffinity[.]required/) spread = "spread"
        else if (at ~ /[.]match(Expressions|Fields)$/) terms = terms seen[at ".key"] " " seen[at ".operator"] seen[at ".values"] ";"
        else if (at ~ /[.]nodeSelectorTerms$/) terms = terms "|"
    }
    function take_placement(   columns) {
        columns = cpu OFS memory OFS seen["spec.nodeSelector"] OFS terms OFS tolerations OFS claims OFS spread
        cpu = memory = terms = tolerations = claims = spread = ""
        return columns
    }'

list_pods() {
    list_objects "/api/v1/pods${1:+?fieldSelector=$1}" \
        "metadata.labels= metadata.annotations metadata.ownerReferences spec.volumes status.conditions status.containerStatuses.state.waiting
        $progress_objects $placement_objects" "$progress_columns$placement_columns"'
        function ended(at) {
            if (at ~ /^status/) note_progress(at); else note_placement(at)
            if (at == "metadata.ownerReferences" && seen[at ".controller"] == "true") {
                owner = owner seen[at ".kind"] "/" seen[at ".name"]
                version = seen[at ".apiVersion"]
            }
            if (at == "spec.volumes" && seen[at ".emptyDir"] != "") local = "local"
            if (at == "status.conditions" && seen[at ".type"] == "Ready") ready = seen[at ".status"]
            if (at == "status.containerStatuses.state.waiting") waiting = waiting seen[at ".reason"] " "
            if (at != "") return
            print "pod", seen["metadata.namespace"], seen["metadata.name"], seen["spec.nodeName"], seen["status.phase"],
                (seen["metadata.deletionTimestamp"] == "" ? "" : "terminating"), owner,
                (seen["metadata.annotations.kubernetes.io/config.mirror"] == "" ? "" : "mirror"), local, ready,
                seen["metadata.creationTimestamp"], waiting, seen["metadata.labels"], take_progress(), take_placement(), version
            owner = version = local = ready = waiting = ""
        }'
}
