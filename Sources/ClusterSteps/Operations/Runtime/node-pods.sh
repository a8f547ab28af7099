# The pods that a drain leaves on a node with containerd: its static pods, and those of DaemonSets.
#
#   running_containers     prints their ids, without the sandboxes
#   names_of ID…           prints NAMESPACE/CONTAINER of each; a DaemonSet's pod may get another name meanwhile
#   stop_node              stops the kubelet and all of them, as a shutdown does
. Basics/shell-basics.sh
. Access/Kubernetes/runtime-client.sh
running_tasks() { pods_ctr --timeout 20s tasks list | awk '$3 == "RUNNING" { print $1 }'; }
running_containers() {
    pods_ctr --timeout 20s containers list --quiet 'labels."io.cri-containerd.kind"==container' | grep -xF "$(running_tasks)"
}
names_of() {
    for id; do
        pods_ctr --timeout 20s containers info "$id" | awk -F'"' '
            $2 == "io.kubernetes.pod.namespace" { namespace = $4 }
            $2 == "io.kubernetes.container.name" { name = $4 }
            END { if (name != "") print namespace "/" name }'
    done | sort -u
}
has_no_container() { [ -z "$(running_containers)" ]; }
stop_node() {
    local id
    systemctl stop kubelet || return 1
    # A containerd that does not answer has started no containers.
    runtime_answers || return 0
    for id in $(running_containers); do
        pods_ctr --timeout 20s tasks kill --signal TERM "$id" 2>/dev/null
    done
    within 30 has_no_container
    within 60 stop_pods
}
