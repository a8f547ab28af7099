# Read-only: the fact `kubernetes.alpha-objects`, parsed by AlphaObjects.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
# The API server registers its own groups when it starts; the groups of custom resources have another value for this label.
builtin=$(run_kubectl get apiservices -l kube-aggregator.kubernetes.io/automanaged=onstart -o name) || exit
for service in $builtin; do
    service=${service##*/}
    version=${service%%.*}; group=${service#*.}
    case $version in v[0-9]*alpha*) ;; *) continue ;; esac
    # Each resource is listed with its best version. If an aggregated API is down, the command fails, but its output is still usable.
    for resource in $(run_kubectl api-resources --api-group="$group" --verbs=list --no-headers 2>/dev/null | awk -v api=" $group/$version " 'index($0, api) { print $1 }'); do
        names=$(run_kubectl get "$resource.$service" --all-namespaces -o name 2>/dev/null) || { echo "$resource.$service cannot be listed" >&2; exit 1; }
        printf 'alpha\t%s\t%s\t%s\n' "$group/$version" "$resource" "$(printf '%s' "$names" | grep -c .)"
    done
done
echo end
