# Moves the manifests of the control plane away, and waits until its processes have ended.
# Sets: running
. Access/Kubernetes/control-plane-manifests.sh
. Access/Kubernetes/stuck-kubelet.sh
. Basics/file-writing.sh
kubernetes=$1

# Sets `running` to the first component that still runs.
have_stopped() {
    for running in $control_plane_pods; do
        if is_running "$running"; then return 1; fi
    done
}
control_plane_processes() {
    local process
    for process in /proc/[0-9]*; do
        if is_component "$process"; then echo "${process##*/}"; fi
    done
}

umask 077
mkdir -p "$parked_manifests"
for pod in $control_plane_pods; do
    manifest=$kubernetes/manifests/$pod.yaml
    [ -f "$manifest" ] || continue
    copy_file "$manifest" "$parked_manifests/$pod.yaml" && rm -f -- "$manifest" || exit 1
done
sync "$kubernetes/manifests"
if is_cut_off_since_boot || ! await_end 20 control_plane_processes; then stop_by_signal control_plane_processes; fi
within 55 have_stopped || fail "$running still runs 90 s after its manifest left"
