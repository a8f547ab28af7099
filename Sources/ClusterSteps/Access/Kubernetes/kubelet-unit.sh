# Read-only: defines `find_kubelet_program`, which sets `kubelet_program` to the binary that the kubelet's unit starts.
# Reads: captured found_kubelet
# Sets: kubelet_program
. Basics/lines.sh
. Basics/time-limit.sh
find_kubelet_program() {
    pick "${found_kubelet-}" 'program '
    if [ -z "$picked" ]; then
        capture 10 systemctl show kubelet --value -p ExecStart || :
        pick "$captured" '{ path='
    fi
    kubelet_program=${picked%% *}
}
