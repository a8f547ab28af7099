# Read-only: the fact `node.services`, for a caller that does not know the kubelet's name server. See service-probe-of.sh.
. Access/Kubernetes/kubelet-dns.sh
. Access/Kubernetes/kubelet-files.sh
set -- "$(with_kubelet_files kubelet_dns)" "$@"
. Access/Kubernetes/service-probe-of.sh
