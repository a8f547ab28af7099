# Read-only: the fact `controlplane.pods`, parsed by ControlPlanePods.
. Access/Kubernetes/control-plane-manifests.sh
. Access/Kubernetes/manifest-copy.sh
kubernetes=$1

echo '[placed]'; for pod in $control_plane_pods; do [ -f "$kubernetes/manifests/$pod.yaml" ] && echo "$pod"; done
echo '[parked]'; for pod in $control_plane_pods; do [ -f "$parked_manifests/$pod.yaml" ] && echo "$pod"; done
echo '[running]'; for pod in $control_plane_pods; do is_running "$pod" && echo "$pod"; done
echo '[manifests]'; manifests "$kubernetes/manifests"
echo '[kubelet]'; systemctl is-active -q kubelet 2>/dev/null && echo yes
echo '[end]'
