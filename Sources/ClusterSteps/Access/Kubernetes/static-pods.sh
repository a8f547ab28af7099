# Read-only: the fact `kubernetes.static-pods`, parsed by StaticPods. $1 the node whose kubelet is asked, or nothing for the mirror pods.
. Access/Kubernetes/kubectl.sh

row='pod{{"\t" -}}
{{.spec.nodeName}}{{"\t"}}{{with .metadata.labels}}{{with .component}}{{.}}{{end}}{{end}}{{"\t" -}}
{{range .spec.containers}}{{.image}} {{end}}{{"\t" -}}
{{range .status.containerStatuses}}{{.image}} {{end}}{{"\t" -}}
{{range .status.conditions}}{{if eq .type "Ready"}}{{.status}}{{end}}{{end}}{{"\t" -}}
{{range .status.containerStatuses}}{{.restartCount}} {{end}}{{"\n"}}'
if [ -z "$1" ]; then
    K -n kube-system get pods -l tier=control-plane -o "go-template={{range .items}}$row{{end}}" || exit
else
    pods=$(K get --raw "/api/v1/nodes/$1/proxy/pods") || exit
    is_wanted='eq (printf "%v %v" .metadata.namespace .metadata.labels.tier) "kube-system control-plane"'
    printf '%s\n' "$pods" | K patch --local --type=merge -p '{}' -f - -o "go-template={{if $is_wanted}}$row{{end}}" || exit
fi
echo end
