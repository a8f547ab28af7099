# Read-only: the API's part of a bundle; $1 is the size limit of each list, in bytes.
#
# The API server renders the tables, which contain no pod arguments or environment. The script never requests Secrets or ConfigMaps.
. Access/Kubernetes/kubernetes-list.sh
. Diagnostics/Bundle/bundle-items.sh
set_up_api "$1" "$2" "$3" "$4"
export LC_ALL=C
shift 4

events() {
    local all
    all=$(list_objects /api/v1/events 'metadata involvedObject series' '
        function ended(at,   when) {
            if (at != "") return
            when = seen["series.lastObservedTime"]
            if (when !~ /^[0-9]/) when = seen["lastTimestamp"]
            if (when !~ /^[0-9]/) when = seen["metadata.creationTimestamp"]
            print when " " seen["type"] " " seen["reason"] " " seen["involvedObject.kind"] " " seen["metadata.namespace"] "/" \
                seen["involvedObject.name"] ": " seen["message"]
        }') || return
    printf '%s\n' "$all" | grep '^[0-9]' | sort
}
most=$1
item state nodes.txt "$most" run_kubectl get nodes -o wide
item state pods.txt "$most" run_kubectl get pods --all-namespaces -o wide
item events events.log "$most" events
last_item
