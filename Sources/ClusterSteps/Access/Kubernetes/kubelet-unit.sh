# Read-only: defines `kubelet_property NAME`, a property of the kubelet's unit, and `kubelet_program`, the binary that it starts.
# shellcheck disable=SC2154 # lines.sh sets `picked`
. Basics/lines.sh
. Basics/time-limit.sh
kubelet_property() { limited 10 systemctl show kubelet --value -p "$1" 2>/dev/null; }
kubelet_program() {
    pick "$(kubelet_property ExecStart)" '{ path='
    [ -z "$picked" ] || printf '%s\n' "${picked%% *}"
}
