# Read-only: defines `kubelet_program`, which prints the binary that the kubelet's unit starts.
# shellcheck disable=SC2154 # the libraries set `picked` and `captured`
. Basics/lines.sh
. Basics/time-limit.sh
kubelet_program() {
    pick "${found_kubelet-}" 'program '
    if [ -z "$picked" ]; then
        capture 10 systemctl show kubelet --value -p ExecStart || :
        pick "$captured" '{ path='
    fi
    [ -z "$picked" ] || printf '%s\n' "${picked%% *}"
}
