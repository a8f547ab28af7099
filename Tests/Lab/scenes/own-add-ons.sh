# shellcheck shell=sh
# On a master: replaces kube-proxy by a copy under another name, as Cilium would replace it, and edits CoreDNS.
export KUBECONFIG=/etc/kubernetes/admin.conf
k() { kubectl -n kube-system "$@"; }

copy=$(k get configmap/kube-proxy daemonset/kube-proxy -o json |
    sed -E 's/"(name|k8s-app)": "kube-proxy"/"\1": "other-proxy"/; s/"(resourceVersion|uid)": "[^"]*"/"\1": ""/')
k delete configmap/kube-proxy daemonset/kube-proxy --cascade=foreground
printf '%s\n' "$copy" | k create -f -
k rollout status daemonset/other-proxy --timeout=3m

k patch deployment coredns --type=json -p '[
    {"op": "replace", "path": "/spec/template/spec/containers/0/resources/limits/memory", "value": "512Mi"},
    {"op": "add", "path": "/spec/template/spec/tolerations/-", "value": {"key": "example.org/infra", "operator": "Exists"}}]'
k rollout status deployment/coredns --timeout=3m
