# Defines `processes COMPONENT`, which prints each id between spaces, and `is_restarted COMPONENT OLD_PROCESSES`.
# Reads: component kubernetes
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/manifest-flags.sh
. Access/Kubernetes/manifest-editing.sh
processes() (
    data=
    if [ "$1" = etcd ]; then pick_flag "$kubernetes/manifests/etcd.yaml" data-dir; data=$picked; fi
    for process in /proc/[0-9]*; do
        is_component "$process" || is_etcd_of "$data" "$process" || continue
        [ "$component" != "$1" ] || printf ' %s ' "${process##*/}"
    done
)
# PROCESSES OTHERS: whether one of the first is among the second.
have_one_in_common() {
    local id
    for id in $1; do
        case $2 in *" $id "*) return 0 ;; esac
    done
    return 1
}
# OLD_PROCESSES COMPONENT…: prints those that still belong to these components.
still_running() (
    earlier=$1
    shift
    for each; do
        for one in $(processes "$each"); do
            if have_one_in_common "$one" "$earlier"; then echo "$one"; fi
        done
    done
)
is_restarted() {
    local now
    now=$(processes "$1")
    [ -n "$now" ] && ! have_one_in_common "$2" "$now"
}
