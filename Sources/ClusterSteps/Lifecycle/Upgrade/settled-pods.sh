# Defines `have_pods_settled COMPONENT…`: whether the API has the static pods that run here. If not, `unsettled` says why.
#
# The including script defines `get_from_api`, with the arguments of `kubectl get`.
# Sets: unsettled
. Access/Kubernetes/static-pod.sh

# PROCESS…: the hash of a static pod is also its uid, and so the name of the kubelet's folder from which its containers have mounts.
pod_hashes() {
    for pid; do sed -n 's|.*/pods/\([0-9a-f]\{32\}\)/containers/.*|\1|p' "/proc/$pid/mountinfo" 2>/dev/null; done | sort -u
}
have_pods_settled() {
    local name running hash in_api
    for name; do
        running=$(processes "$name")
        [ -n "$running" ] || { unsettled="$name does not run"; return 1; }
        # shellcheck disable=SC2086 # a list of processes
        hash=$(pod_hashes $running)
        case $hash in
        '') continue ;; # a process of the host, beside the container runtime: no API server has a pod for it
        *[!0-9a-f]*) unsettled="$name runs twice"; return 1 ;;
        esac
        in_api=$(get_from_api pods -l "component=$name" -o 'jsonpath={.items[*].metadata.annotations.kubernetes\.io/config\.hash}') ||
            { unsettled="no API server lists the pods of $name"; return 1; }
        case " $in_api " in *" $hash "*) ;; *) unsettled="the API still has another $name than the one that runs"; return 1 ;; esac
    done
}
