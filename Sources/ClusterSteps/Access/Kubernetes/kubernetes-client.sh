# Read-only: the fact `kubernetes.client`, parsed by KubernetesClient.
echo '[missing]'
command -v kubectl >/dev/null 2>&1 || echo kubectl
[ -r "$1/admin.conf" ] || [ -r "$1/super-admin.conf" ] || [ -r "$1/pki/apiserver-kubelet-client.key" ] || echo "$1/admin.conf"
echo '[end]'
