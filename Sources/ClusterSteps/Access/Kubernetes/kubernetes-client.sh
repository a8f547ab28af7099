# Read-only: the fact `kubernetes.client`, parsed by KubernetesClient.
. Access/Kubernetes/kubelet-client-rights.sh
echo '[missing]'
command -v kubectl >/dev/null 2>&1 || echo kubectl
[ -r "$1/admin.conf" ] || [ -r "$1/super-admin.conf" ] || can_stand_in_for_admin "$1/pki" || echo "$1/admin.conf"
echo '[end]'
