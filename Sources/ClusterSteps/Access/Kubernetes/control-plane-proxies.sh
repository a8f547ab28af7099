# Read-only: prints the proxy variables of this master's manifests. $1 kubeadm's folder.
. Access/Kubernetes/manifest-proxies.sh
manifest_proxies "$1"
