# Read-only: the fact `node.services`, for a caller that does not know the kubelet's name server.
. Access/Kubernetes/kubelet-dns.sh
. Access/Kubernetes/kubelet-files.sh
. Access/Kubernetes/service-probing.sh
read_kubelet
probe_services "$(with_kubelet_files kubelet_dns)" "$@"
echo end
