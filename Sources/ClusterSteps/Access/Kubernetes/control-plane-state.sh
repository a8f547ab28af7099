# $1 the API's URL through the VIP, or nothing.
#
# All requests run in parallel, so a hanging API server costs 5 s instead of 15 s.
# shellcheck disable=SC2086 # lists are split into words on purpose
# shellcheck disable=SC2154 # the libraries set `picked` and `unquoted`
. Basics/clock-ticks.sh
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/manifest-copy.sh
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/api-endpoint.sh

through=$1
read_images "$kubernetes"/manifests/*.yaml
for part in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    image_of "$kubernetes/manifests/$part.yaml"
    [ -z "$unquoted" ] || printf 'image\t%s\t%s\n' "$part" "$unquoted"
done
manifests "$kubernetes/manifests"
read_flags "$kubernetes/manifests/etcd.yaml"
pick "$flags_of_pod" --data-dir=; data=$picked
read -r up rest </proc/uptime; up=${up%.*}
for d in /proc/[0-9]*; do
    is_component "$d" || is_etcd_of "$data" "$d" || continue
    { read -r stat <"$d/stat"; } 2>/dev/null || continue
    set -- ${stat##*) }
    [ $# -lt 20 ] || printf 'age\t%s\t%s\n' "$component" "$((up - ${20} / ticks_per_second))"
done
ask version /version gitVersion &
ask livez /livez &
if [ -n "$through" ]; then
    server=$through; find_endpoint_name "$conf"
    ask vip /readyz &
fi
wait
echo end
