# Starts a pause pod on every node, once the pods of an earlier attempt are gone.
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/runtime-client.sh
existing=$(K -n kube-system get daemonset rollbook-network --ignore-not-found -o name) || exit
[ -n "$existing" ] || K -n kube-system delete pods -l app=rollbook-network || exit
image=$(list_images | grep /pause: | head -n 1)
[ -n "$image" ] || {
    echo 'the container runtime has no pause image' >&2
    exit 1
}
K apply -f - <<TEXT
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: rollbook-network, namespace: kube-system }
spec:
  selector: { matchLabels: { app: rollbook-network } }
  template:
    metadata: { labels: { app: rollbook-network } }
    spec:
      terminationGracePeriodSeconds: 1
      tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
      containers: [{ name: rollbook-network, image: "$image" }]
TEXT
