# Read-only: the fact `kubernetes.nodes`, parsed by ClusterNodes. $1, if given, is the seconds to wait first; $2 the only node to read.
. Access/Kubernetes/kubernetes-list.sh
set_up_api "$1" "$2" "$3" "$4"
shift 4

[ -z "$1" ] || sleep "$1"
only=${2:+?fieldSelector=metadata.name=$2}
list_objects /api/v1/nodes"$only" 'metadata.annotations spec.taints status.nodeInfo status.conditions status.addresses' '
    function ended(at) {
        if (at == "status.conditions" && seen[at ".type"] == "Ready") {
            ready = seen[at ".status"] " " seen[at ".reason"]
            if (seen[at ".status"] != "True") ready = ready " " substr(seen[at ".message"], 1, 300)
        }
        else if (at == "status.conditions" && seen[at ".status"] == "True") conditions = conditions seen[at ".type"] " "
        if (at == "spec.taints") {
            value = seen[at ".value"]; taints = taints seen[at ".key"] (value == "" ? "" : "=" value) ":" seen[at ".effect"] " "
        }
        if (at == "status.addresses") addresses = addresses seen[at ".address"] " "
        if (at != "") return
        print "node", seen["metadata.name"], seen["status.nodeInfo.kubeletVersion"], ready,
            (seen["spec.unschedulable"] == "true" ? "cordoned" : ""), seen["metadata.annotations.rollbook.io/cordoned-by"],
            taints, addresses, conditions, seen["status.nodeInfo.bootID"]
        ready = taints = addresses = conditions = ""
    }' || exit
list_objects /apis/coordination.k8s.io/v1/leases"$only" 'metadata spec' '
    function ended(at) {
        if (at == "") print "lease", seen["metadata.namespace"], seen["metadata.name"], seen["spec.renewTime"], seen["spec.holderIdentity"]
    }' || exit
printf 'clock\t%s\n' "$(date -u +%s)"; echo end
