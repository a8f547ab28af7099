# Writes the leaf certificates and kubeconfigs of a master. Each function ends the script when it fails.
# Reads: kubernetes pki
. Components/Certificates/leaves.sh

# COMMAND…: runs a command that may change admin.conf. If root has a copy of admin.conf, the copy is updated too.
with_own_copy() {
    local copy
    copy=/root/.kube/config
    cmp -s "$kubernetes/admin.conf" "$copy" || copy=
    "$@" || exit 1
    [ -z "$copy" ] || replace "$copy" <"$kubernetes/admin.conf" || exit 1
}
# NAME CERTIFICATE KEY
store_leaf() {
    case $1 in
    *.conf) with_own_copy embed "$(leaf_file "$1")" client-certificate "$2" client-key "$3" ;;
    *)
        # Between these two writes, an API server keeps its old pair, and a client of etcd has to connect again.
        printf '%s\n' "$3" | replace "$(leaf_key_file "$1")" || exit 1
        printf '%s\n' "$2" | replace "$(leaf_file "$1")" 644 || exit 1
        ;;
    esac
}
# Makes the master's kubeconfigs trust what ca.crt holds.
embed_authority() {
    local trusted kubeconfig
    trusted=$(cat "$pki/ca.crt") || exit 1
    for kubeconfig in admin.conf super-admin.conf controller-manager.conf scheduler.conf; do
        [ -s "$kubernetes/$kubeconfig" ] || continue
        has_several_entries "$kubernetes/$kubeconfig" && continue
        with_own_copy embed "$kubernetes/$kubeconfig" certificate-authority "$trusted"
    done
}
