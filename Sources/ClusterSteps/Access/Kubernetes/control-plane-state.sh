# $1 the API's URL through the VIP, or nothing.
#
# All requests run in parallel, so a hanging API server costs 5 s instead of 15 s.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/manifest-copy.sh
. Access/Kubernetes/api-request.sh
. Access/Kubernetes/api-endpoint.sh

through=$1
for part in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    image=$(sed -n "/^ *-* *image: *[\"']*\([^\"' ]*\).*/{s//\1/p;q;}" "$kubernetes/manifests/$part.yaml" 2>/dev/null)
    [ -z "$image" ] || printf 'image\t%s\t%s\n' "$part" "$image"
done
manifests "$kubernetes/manifests"
data=$(manifest_flag "$kubernetes/manifests/etcd.yaml" data-dir)
read -r up rest </proc/uptime; up=${up%.*}; ticks=$(getconf CLK_TCK)
for d in /proc/[0-9]*; do
    is_component "$d" || is_etcd_of "$data" "$d" || continue
    { read -r stat <"$d/stat"; } 2>/dev/null || continue
    set -- ${stat##*) }
    [ $# -lt 20 ] || printf 'age\t%s\t%s\n' "$component" "$((up - ${20} / ticks))"
done
ask version /version gitVersion &
ask livez /livez &
if [ -n "$through" ]; then
    server=$through; named=$(endpoint "$conf")
    ask vip /readyz &
fi
wait
echo end
