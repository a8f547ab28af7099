# $1 the API's URL through the VIP, or nothing.
#
# All requests run in parallel, so a hanging API server costs 5 s instead of 15 s.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Basics/clock-ticks.sh
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/manifest-copy.sh
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/api-endpoint.sh
set_up_api "$1" "$2" "$3" "$4"
require_kubectl
shift 4

through=$1
for part in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    image=$(image_of "$kubernetes/manifests/$part.yaml")
    [ -z "$image" ] || printf 'image\t%s\t%s\n' "$part" "$image"
done
manifests "$kubernetes/manifests"
read_flags "$kubernetes/manifests/etcd.yaml"
pick "$flags_of_pod" --data-dir=; data=$picked
read -r up rest </proc/uptime; up=${up%.*}
for process in /proc/[0-9]*; do
    is_component "$process" || is_etcd_of "$data" "$process" || continue
    { read -r stat <"$process/stat"; } 2>/dev/null || continue
    set -- ${stat##*) }
    [ $# -lt 20 ] || printf 'age\t%s\t%s\n' "$component" "$((up - ${20} / ticks_per_second))"
done
print_api_answer version /version gitVersion &
print_api_answer livez /livez &
if [ -n "$through" ]; then
    api_url=$through; find_endpoint_name "$api_kubeconfig"
    print_api_answer vip /readyz &
fi
wait
echo end
