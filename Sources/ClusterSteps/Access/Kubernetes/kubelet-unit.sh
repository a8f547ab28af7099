# Read-only: defines `find_kubelet_program`, which sets `kubelet_program` to the binary that the kubelet's unit starts.
# shellcheck disable=SC2034,SC2154 # it shares its variables with the libraries and the including script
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
