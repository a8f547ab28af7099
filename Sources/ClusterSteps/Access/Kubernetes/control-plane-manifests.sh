# Defines `is_running POD` for the static pods of the control plane, and where their manifests are while they are stopped.
# Reads: component
# Sets: control_plane_pods parked_manifests
. Access/Kubernetes/control-plane-processes.sh

parked_manifests=/var/lib/rollbook-host/parked
control_plane_pods='kube-apiserver kube-controller-manager kube-scheduler'
is_running() {
    local process
    for process in /proc/[0-9]*; do is_component "$process" && [ "$component" = "$1" ] && return 0; done
    return 1
}
