# Read-only: the API's part of a bundle; $1 is the bytes for each list.
#
# The API server makes the tables, which have no pod's arguments or environment. Secrets and ConfigMaps are never asked for.
. Access/Kubernetes/kubernetes-list.sh
. Diagnostics/Bundle/bundle-items.sh

events() {
    all=$(list /api/v1/events 'metadata involvedObject series' '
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
item state nodes.txt "$most" K get nodes -o wide
item state pods.txt "$most" K get pods --all-namespaces -o wide
item events events.log "$most" events
last_item
