# Read-only: the fact `kubernetes.troubled-pods`, parsed by TroubledPods.
#
# The lists of pods come from the API server's cache: from etcd, finding the pods without an address means reading all of them.
. Diagnostics/Health/system-pods.sh
set_up_api "$1" "$2" "$3" "$4"

naming='
    function pod() { return seen["metadata.namespace"] "/" seen["metadata.name"] OFS seen["spec.nodeName"] OFS owner }
    function unready_since() { return since == "" ? seen["metadata.creationTimestamp"] : since }
    function identify(at) {
        if (at == "metadata.ownerReferences") owner = seen[at ".kind"] "/" seen[at ".name"]
        if (at == "status.conditions" && seen[at ".type"] == "Ready") { ready = seen[at ".status"]; since = seen[at ".lastTransitionTime"] }
    }'
statuses='status.containerStatuses.state.waiting status.containerStatuses.state.terminated
    status.containerStatuses.lastState.terminated status.initContainerStatuses.state.waiting'

# NAMESPACE
system_pods() {
    list_objects "/api/v1/namespaces/$1/pods?resourceVersion=0" "metadata.ownerReferences spec.tolerations status.conditions $statuses" \
        "$system_rule$naming"'
        function ended(at,   last) {
            judge(at, "spec"); identify(at)
            if (at ~ /[.]state[.]waiting$/ && (reason == "" || reason == "PodInitializing")) reason = seen[at ".reason"]
            if (at == "status.containerStatuses") {
                last = at (seen[at ".state.terminated"] != "" ? ".state" : ".lastState") ".terminated"
                if (seen[last] != "") endings[++endingCount] = seen[at ".restartCount"] OFS seen[last ".reason"] OFS seen[last ".exitCode"] \
                    OFS seen[last ".startedAt"] OFS seen[last ".finishedAt"]
            }
            if (at != "") return
            if (isSystem && seen["status.phase"] !~ /Succeeded|Failed/ && seen["metadata.deletionTimestamp"] == "" && owner !~ /^Job\//) {
                print "pod"
                if (ready != "True" && seen["spec.nodeName"] != "") print "unready", pod(), unready_since(), reason
                while (endingCount) print "ending", pod(), endings[endingCount--]
            }
            owner = ready = since = reason = ""; endingCount = 0
        }'
}

# The phase would not do: after a reboot, a pod that gets no new sandbox is still Running.
pods_without_address() {
    list_objects '/api/v1/pods?resourceVersion=0&fieldSelector=status.podIP=,status.phase!=Succeeded,status.phase!=Failed' \
        'metadata.ownerReferences spec status.conditions' "$naming"'
        function ended(at) {
            identify(at)
            if (at == "status.conditions" && seen[at ".type"] == "PodScheduled") { reason = seen[at ".reason"]; why = substr(seen[at ".message"], 1, 200) }
            if (at != "") return
            if (reason != "SchedulingGated" && seen["metadata.deletionTimestamp"] == "") {
                if (seen["spec.nodeName"] != "") print "waiting", pod(), seen["metadata.uid"], unready_since()
                else print "pending", seen["metadata.namespace"], seen["metadata.name"], seen["metadata.creationTimestamp"], why
            }
            owner = since = reason = why = ""
        }'
}

# ROWS: where the events of the pods are that have waited for more than ten seconds; nothing if there is no such pod.
place_of_events() {
    case $1 in *"${eol}waiting"*) ;; *) return 0 ;; esac
    printf '%s\n' "$1" | awk -F '\t' -v limit="$(date -u -d "@$(($(date +%s) - 10))" +%Y-%m-%dT%H:%M:%SZ)" '
        $1 == "waiting" && $6 <= limit { sub(/\/.*/, "", $2); if (!known[$2]++) { count++; namespace = $2 } }
        END { if (count) print "/api/v1/" (count == 1 ? "namespaces/" namespace "/" : "") "events" }'
}

# PLACE: each pod's last event of three reasons, without the runtime's preamble. A selector can only leave the frequent others out.
sandbox_events() {
    local others
    others='reason!=Scheduled,reason!=FailedScheduling,reason!=Pulled,reason!=Created,reason!=Started,reason!=Killing,reason!=Unhealthy'
    list_objects "$1?fieldSelector=involvedObject.kind=Pod,$others" involvedObject '
        function ended(at,   kind) {
            if (at != "" || seen["reason"] !~ /^(FailedCreatePodSandBox|SandboxChanged|Pulling)$/) return
            kind = seen["reason"] OFS seen["involvedObject.uid"]
            if (seen["lastTimestamp"] < moment[kind]) return
            moment[kind] = seen["lastTimestamp"]
            message[kind] = seen["reason"] == "FailedCreatePodSandBox" ? seen["message"] : ""
        }
        END {
            for (kind in message) {
                said = message[kind]
                gsub(/\\"/, "\"", said); sub(/^.* desc = /, "", said); sub(/^failed to setup network for sandbox "[0-9a-f]+": /, "", said)
                print kind, moment[kind], substr(said, 1, 240)
            }
        }'
}

plugins=$(plugin_namespaces) || exit
for namespace in kube-system $plugins; do system_pods "$namespace" || exit; done
waiting=$(pods_without_address) || exit
printf '%s\n' "$waiting"

# A pod's status looks the same while it waits for a volume or an image. Only events tell, and the API server reads those from etcd.
events=$(place_of_events "$waiting")
[ -z "$events" ] || sandbox_events "$events" || exit
printf 'clock\t%s\n' "$(date -u +%s)"
echo end
