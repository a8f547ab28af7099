# Reads the flags of a static pod's manifest, however they are quoted. All scripts use these functions.
#
#   read_flags MANIFEST…           sets `flags_of_pod` to a line `--NAME=VALUE` for each
#   pick_flag MANIFEST NAME        sets `picked` to the value that counts: the last one
#   pick_api_server_flag NAME      the same, of this master's API server
#   find_etcd_servers              sets `etcd_servers` to those of the API server, each with a comma behind it
#
# A manifest that could not be read must not count as one without flags, so that ends the script. `$(…)` would hide this end.
# Reads: found_flags kubernetes lines_gathered
# Sets: etcd_servers flags_of_pod listed_flags
. Basics/lines.sh
. Access/Kubernetes/flag-search.sh
# MANIFEST: sets `listed_flags`. Fails if there is no such file.
recall_or_list_flags() {
    listed_flags=${found_flags-}
    case $eol$listed_flags in *"$eol$1$tab"*) return 0 ;; esac
    # kubeadm or another run may move the file at this moment.
    for _ in 1 2 3; do
        [ -f "$1" ] && [ -r "$1" ] || return 1
        if listed_flags=$(list_flags "$1"); then return 0; fi
    done
    echo "awk cannot read the flags in $1" >&2
    exit 9
}
read_flags() {
    local manifest
    flags_of_pod=
    [ -r "$1" ] || return 1
    for manifest; do
        recall_or_list_flags "$manifest" || continue
        with_lines "$listed_flags" gather_among "$manifest$tab"
        flags_of_pod=$flags_of_pod$lines_gathered
    done
    flags_of_pod=${flags_of_pod%"$eol"}
}
pick_flag() {
    read_flags "$1" || :
    pick "$flags_of_pod" "--$2="
}
pick_api_server_flag() { pick_flag "$kubernetes/manifests/kube-apiserver.yaml" "$1"; }
# This flag is a list, which grows each time that it is given.
find_etcd_servers() {
    etcd_servers=
    read_flags "$kubernetes/manifests/kube-apiserver.yaml" || :
    with_picked "$flags_of_pod" --etcd-servers= add_etcd_servers
}
add_etcd_servers() {
    local server
    for server; do etcd_servers=$etcd_servers$server,; done
}
