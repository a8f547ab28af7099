# Read-only: the fact `node.traces`, parsed by ClusterLeftovers; $3 is etcd's data.
. Operations/Node/node-files.sh
echo '[files]'
{
    node_files "$2"
    printf '%s\n' "$1/ca.crt" "$1/ca.key" "$3/member" /var/lib/kubelet/config.yaml \
        /etc/systemd/system/kubelet.service.d/20-rollbook-etcd.conf \
        /var/lib/rancher/k3s /var/lib/rancher/rke2 /var/lib/k0s /var/snap/microk8s
} | while IFS= read -r file; do
    [ ! -e "$file" ] || echo "$file"
done
echo '[claim]'
cat /var/lib/rollbook-host/node-claim 2>/dev/null
echo '[end]'
