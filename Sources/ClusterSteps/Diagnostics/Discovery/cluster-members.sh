# Read-only: the fact `kubernetes.members`, parsed by ClusterMembers.
. Access/Kubernetes/kubernetes-list.sh
set_up_api "$1" "$2" "$3" "$4"

list_objects /api/v1/nodes 'metadata.labels= status.nodeInfo status.addresses' '
    function ended(at) {
        if (at == "status.addresses") addresses = addresses seen[at ".type"] "=" seen[at ".address"] " "
        if (at != "") return
        role = ("," seen["metadata.labels"]) ~ /,node-role\.kubernetes\.io\/(control-plane|master)=/ ? "master" : ""
        print "node", seen["metadata.name"], role, seen["status.nodeInfo.operatingSystem"], addresses
        addresses = ""
    }' || exit
advertised='{.metadata.annotations.kubeadm\.kubernetes\.io/kube-apiserver\.advertise-address\.endpoint}'
run_kubectl -n kube-system get pods --selector=tier=control-plane \
    -o jsonpath='{range .items[*]}pod{"\t"}{.metadata.labels.component}{"\t"}{.spec.nodeName}{"\t"}'"$advertised"'{"\n"}{end}' || exit
run_kubectl get namespace kube-system -o jsonpath='uid{"\t"}{.metadata.uid}{"\n"}' || exit
echo end
