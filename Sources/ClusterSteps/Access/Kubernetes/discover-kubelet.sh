# Read-only: the discovery `found_kubelet`, for kubelet-files.sh.
. Access/Kubernetes/kubelet-search.sh
describe_kubelet
