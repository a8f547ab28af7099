# The kubelet's configuration, and the saved copy that is kept until a change is verified.
#
#   restart_with FILE     restarts the kubelet with this configuration
#   go_back REASON        exits with 3 once the kubelet runs with its old configuration again
. Access/Kubernetes/stuck-kubelet.sh
. Operations/Node/test-pod.sh
config="/var/lib/kubelet/config.yaml"
unproven="/var/lib/rollbook-host/kubelet-settings"

# KEY FILE
setting() { grep "^$1:" "$2"; }
# A kubelet does not start with the checkpoint of another policy. The node is drained, so it can do without.
# Source: kubernetes.io "Control CPU Management Policies on the Node", "Changing the CPU Manager Policy".
restart_with() (
    for manager in cpu memory; do
        [ "$(setting "${manager}ManagerPolicy" "$1")" != "$(setting "${manager}ManagerPolicy" "$config")" ] || continue
        systemctl stop kubelet && rm -f "/var/lib/kubelet/${manager}_manager_state"
    done
    replace "$config" <"$1"
    is_written=$?
    restart_kubelet 2>/dev/null
    exit "$is_written"
)
go_back() {
    remove_test_pod
    restart_with "$unproven/before.yaml" ||
        fail "$1; and the kubelet does not run with its old configuration either, which is in $unproven/before.yaml"
    rm -rf "$unproven"
    printf '%s\n' "$1" >&2
    exit 3
}
