# Read-only: defines `kubelet_dns`, which prints the kubelet's first name server, a blank, and the cluster's domain.
#
# The function replaces its subshell.
# shellcheck disable=SC2016 # for awk
. Access/Kubernetes/kubelet-files.sh
kubelet_dns() {
    # The last file wins, and in each file the first value.
    with_lines "$(kubelet_files)" exec awk '
        FNR == 1 { key = ""; split("", isSet) }
        { sub(/#.*/, "") }
        /^[a-zA-Z]+:/ { key = substr($0, 1, index($0, ":") - 1); $0 = substr($0, length(key) + 2) }
        !(key in isSet) && match($0, /[0-9A-Za-z:][0-9A-Za-z:.-]*/) { isSet[key]; value[key] = substr($0, RSTART, RLENGTH) }
        END { print value["clusterDNS"], value["clusterDomain"] }' </dev/null
}
