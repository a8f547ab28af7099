# Read-only: the discovery `found_credentials`, for api-get.sh. $1 is kubeadm's folder.
. Access/Kubernetes/admin-credentials.sh

print_admin_credentials "$1"
