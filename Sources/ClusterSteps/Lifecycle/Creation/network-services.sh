# Read-only: the fact `node.services`, as seen from the test pod $1.
. Access/Kubernetes/kubelet-dns.sh
. Access/Kubernetes/kubelet-files.sh
. Access/Kubernetes/service-probing.sh
. Lifecycle/Creation/test-pod-process.sh
find_test_pod "$1"
shift
read_kubelet
network_of=$test_pod_pid
probe_services "$(with_kubelet_files kubelet_dns)" "$@"
echo end
