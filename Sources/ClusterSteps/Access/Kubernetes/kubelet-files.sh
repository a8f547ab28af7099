# Read-only: what the kubelet reads at its next start.
#
#   read_kubelet                    comes first; the others say what it has seen
#   kubelet_node_name               the name under which it registers, unless a cloud provider chooses another
#   kubelet_sources                 the files of its unit and of its environment, in the order in which their flags count
#   kubelet_lines FILE…             the lines of such files that can give it a flag
#   kubelet_files                   its configuration, then the drop-ins below `--config-dir`, of which a later one wins
#   kubelet_flag NAME [PREFIX]      the value of a flag; prints nothing and fails if it has none
#   kubelet_setting KEY [PREFIX]    the value of a top-level key in its configuration, without quotes
#   find_static_pods                sets `static_pods` to the folder of its static pods
# Reads: flag_value
# Sets: found_kubelet static_pods words_of_process words_of_unit
. Access/Kubernetes/kubelet-unit.sh
. Access/Kubernetes/kubelet-search.sh

read_kubelet() {
    [ -n "${found_kubelet-}" ] || found_kubelet=$(describe_kubelet) || :
    pick "$found_kubelet" 'unit '
    words_of_unit=$picked
    pick "$found_kubelet" 'process '
    words_of_process=$picked
}

# COMMAND…: runs it with the kubelet's sources, or with its files, as further arguments.
with_kubelet_sources() { with_picked "$found_kubelet" 'source ' "$@"; }
with_kubelet_files() { with_picked "$found_kubelet" 'file ' "$@"; }
kubelet_sources() { print_lines "$found_kubelet" 'source '; }
kubelet_files() { print_lines "$found_kubelet" 'file '; }
kubelet_flag() {
    find_kubelet_flag "$1"
    [ -n "$flag_value" ] && printf '%s%s\n' "${2-}" "$flag_value"
}
kubelet_setting() {
    pick "$found_kubelet" "setting $1="
    [ -z "$picked" ] || printf '%s%s\n' "${2-}" "$picked"
}
kubelet_node_name() { { kubelet_flag hostname-override || uname -n; } | tr '[:upper:]' '[:lower:]'; }
find_static_pods() {
    find_kubelet_flag pod-manifest-path
    pick "$found_kubelet" 'setting staticPodPath='
    static_pods=${flag_value:-$picked}
}
