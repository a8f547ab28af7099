# Read-only: defines `kubelet_dns FILE…`, which prints the first name server in the kubelet's files, a blank, and the cluster's domain.
kubelet_dns() {
    # The last file wins, and in each file the first value.
    awk '
        FNR == 1 { key = ""; split("", isSet) }
        { sub(/#.*/, "") }
        /^[a-zA-Z]+:/ { key = substr($0, 1, index($0, ":") - 1); $0 = substr($0, length(key) + 2) }
        !(key in isSet) && match($0, /[0-9A-Za-z:][0-9A-Za-z:.-]*/) { isSet[key]; value[key] = substr($0, RSTART, RLENGTH) }
        END { print value["clusterDNS"], value["clusterDomain"] }' "$@" </dev/null
}
