# The kubelet's configuration, and the saved copy that is kept until a change is verified.
#
#   open_kubelet_change   comes first
#   restart_with SIDE     restarts the kubelet with the `new` or the `old` configuration
#   roll_back REASON      ends the script once the kubelet runs with its old configuration again
#
# The change is not named after its run, so that a later run can finish it.
# Reads: staged
# Sets: kubelet_config
. Access/Kubernetes/stuck-kubelet.sh
. Basics/script-outcome.sh
. Operations/Node/test-pod.sh
. Basics/staged-files.sh
kubelet_config="/var/lib/kubelet/config.yaml"

# KEYS FILE: these top-level keys, as `a|b`, with the lines below them.
settings() { awk -v keys="^($1):" '/^[A-Za-z]/ { is_wanted = $0 ~ keys } is_wanted' "$2"; }
# KEYS FILE
differs() { [ "$(settings "$1" "$2")" != "$(settings "$1" "$kubelet_config")" ]; }
# MANAGER FILE. A kubelet does not start with the checkpoint of another policy, nor with a static policy's checkpoint of other
# reservations. ConfigureKubelet has the same keys.
# Source: kubernetes.io "Changing the CPU Manager Policy"; `validateState` of both static policies.
is_checkpoint_outdated() {
    ! differs "${1}ManagerPolicy" "$2" || return 0
    grep -qsi '"policyName": *"static"' "/var/lib/kubelet/${1}_manager_state" || return 1
    case $1 in
    cpu) differs 'kubeReserved|systemReserved|reservedSystemCPUs|cpuManagerPolicyOptions' "$2" ;;
    memory) differs 'kubeReserved|systemReserved|reservedMemory' "$2" ;;
    esac
}
# The node is drained, so it can do without its checkpoints.
restart_with() (
    [ -s "$staged/$1$kubelet_config" ] || exit 1
    for manager in cpu memory; do
        is_checkpoint_outdated "$manager" "$staged/$1$kubelet_config" || continue
        systemctl stop kubelet && rm -f "/var/lib/kubelet/${manager}_manager_state"
    done
    if [ "$1" = new ]; then put_new; else put_old; fi
    is_written=$?
    restart_kubelet 2>/dev/null
    exit "$is_written"
)
roll_back() {
    remove_test_pod
    restart_with old || fail "$1; and the kubelet does not run with its old configuration either, which is in $staged/old$kubelet_config"
    discard_change
    end_as rolledBack "$1"
}

open_kubelet_change() {
    local earlier
    set_up_test_pod
    open_change kubelet
    # Converts an unverified change of format 1.
    earlier="/var/lib/rollbook-host/kubelet-settings"
    if [ -e "$earlier/before.yaml" ] && [ -e "$earlier/wanted.yaml" ]; then
        record_old "$kubelet_config" "$earlier/before.yaml" "$(digest_of "$earlier/wanted.yaml")" || exit 1
        stage "$kubelet_config" 644 <"$earlier/wanted.yaml" || exit 1
        [ ! -e "$earlier/image" ] || copy_file "$earlier/image" "$staged/image" || exit 1
    fi
    rm -f "$earlier/before.yaml" && rm -rf "$earlier"
}
