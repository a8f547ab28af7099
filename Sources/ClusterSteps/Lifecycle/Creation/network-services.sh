# Read-only: the fact `node.services`, as seen from the test pod $1.
# shellcheck disable=SC2034,SC2154 # shares variables with its libraries
. Lifecycle/Creation/test-pod-process.sh
network_of=$pid
. Access/Kubernetes/service-probe.sh
