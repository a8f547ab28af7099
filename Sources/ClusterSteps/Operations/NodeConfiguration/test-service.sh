# Replaces the Service `rollbook-test` by a new one that leads to this master's API server, and prints its address.
#
# The rules of existing Services outlive kube-proxy, so only a new Service shows that it works. With $1 `end`, only removes it.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
run_kubectl -n kube-system delete service/rollbook-test endpointslice/rollbook-test --ignore-not-found >/dev/null || exit
[ "$1" != end ] || exit 0
case $api_address in *:*) family=IPv6 ;; *) family=IPv4 ;; esac
run_kubectl create -f - >/dev/null <<TEXT || exit
apiVersion: v1
kind: Service
metadata: { name: rollbook-test, namespace: kube-system }
spec: { ipFamilies: [$family], ports: [{ name: https, port: 443 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: rollbook-test
  namespace: kube-system
  labels: { kubernetes.io/service-name: rollbook-test, endpointslice.kubernetes.io/managed-by: rollbook.io }
addressType: $family
ports: [{ name: https, port: $api_port }]
endpoints: [{ addresses: ["$(printf %s "$api_address" | tr -d '[]')"], conditions: { ready: true } }]
TEXT
run_kubectl -n kube-system get service rollbook-test -o 'jsonpath={.spec.clusterIP}'
