# Read-only: the fact `kubernetes.static-pods`, parsed by StaticPods.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"

run_kubectl -n kube-system get pods -l tier=control-plane -o go-template='{{range .items}}pod{{"\t" -}}
{{.spec.nodeName}}{{"\t"}}{{with .metadata.labels}}{{with .component}}{{.}}{{end}}{{end}}{{"\t" -}}
{{range .spec.containers}}{{.image}} {{end}}{{"\t" -}}
{{range .status.containerStatuses}}{{.image}} {{end}}{{"\t" -}}
{{range .status.conditions}}{{if eq .type "Ready"}}{{.status}}{{end}}{{end}}{{"\t" -}}
{{range .status.containerStatuses}}{{.restartCount}} {{end}}{{"\n"}}{{end}}' || exit
echo end
