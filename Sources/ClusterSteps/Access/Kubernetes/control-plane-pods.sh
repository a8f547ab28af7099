# Read-only: the fact `controlplane.pods`, parsed by ControlPlanePods.
. Access/Kubernetes/control-plane-manifests.sh

echo '[placed]'; for p in $pods; do [ -f "$kubernetes/manifests/$p.yaml" ] && echo "$p"; done
echo '[parked]'; for p in $pods; do [ -f "$kept/$p.yaml" ] && echo "$p"; done
echo '[running]'; for p in $pods; do is_running "$p" && echo "$p"; done
echo '[manifests]'; manifests "$kubernetes/manifests"
echo '[kubelet]'; systemctl is-active -q kubelet 2>/dev/null && echo yes
echo '[end]'
