# Defines `pods`, `kept` and `is_running POD`, which leaves its folder of /proc in `process`, with $1 the folder of kubernetes.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/manifest-copy.sh

kubernetes=$1; shift; kept=/var/lib/rollbook-host/parked
pods='kube-apiserver kube-controller-manager kube-scheduler'
is_running() {
    for process in /proc/[0-9]*; do is_component "$process" && [ "$component" = "$1" ] && return 0; done
    return 1
}
