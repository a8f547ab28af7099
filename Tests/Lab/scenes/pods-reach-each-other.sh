# shellcheck shell=sh
# On a master: a pod on worker2 pings a pod on each node. After a restart or a restore, the API may still name old addresses for a while.
export KUBECONFIG=/etc/kubernetes/admin.conf
reaches_all() {
    addresses=$(kubectl -n demo get pods -l 'app in (agent, kube-controllers)' -o 'jsonpath={.items[*].status.podIP}') || return
    [ "$(echo "$addresses" | wc -w)" = 5 ] || { echo "not one pod on each node: $addresses" >&2; return 1; }
    pod=$(kubectl -n demo get pods -l app=agent --field-selector spec.nodeName=worker2 -o name) || return
    for address in $addresses; do kubectl -n demo exec "$pod" -- ping -c 1 -W 2 "$address" >/dev/null || return; done
}
for _ in $(seq 40); do
    ! reaches_all || exit 0
    sleep 3
done
exit 1
