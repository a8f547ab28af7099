# Writes the leaf certificates and kubeconfigs of a master. Each function ends the script when it fails.
. Certificates/leaves.sh

# COMMAND…: runs a command that may change admin.conf. If root has a copy of it, that follows.
with_own_copy() {
    copy=/root/.kube/config
    cmp -s "$kubernetes/admin.conf" "$copy" || copy=
    "$@" || exit 1
    [ -z "$copy" ] || replace "$copy" <"$kubernetes/admin.conf" || exit 1
}
# NAME CERTIFICATE KEY
store_leaf() {
    case $1 in
    *.conf)
        with_own_copy embed "$(leaf_file "$1")" client-key "$3"
        with_own_copy embed "$(leaf_file "$1")" client-certificate "$2"
        ;;
    *)
        printf '%s\n' "$3" | replace "$(leaf_key_file "$1")" || exit 1
        printf '%s\n' "$2" | replace "$(leaf_file "$1")" 644 || exit 1
        ;;
    esac
}
# NAME [MORE_NAMES]
reissue() {
    # A key that can be read is kept, so that a running server never sees a certificate without its key.
    key=$(leaf_key "$1")
    public_key "$key" >/dev/null || key=$(new_key) || fail "openssl cannot make a key for $1"
    wanted=$(request "$key" "$(leaf_subject "$1")") || exit 1
    names=$(leaf_names "$1" "${2-}")
    issued=$(printf '%s\n' "$wanted" | sign_leaf "$(leaf_authority "$1")" "$(leaf_usage "$1")" "$names") || exit 1
    store_leaf "$1" "$issued" "$key"
}
# Makes the master's kubeconfigs trust what ca.crt holds.
embed_authority() {
    trusted=$(cat "$pki/ca.crt") || exit 1
    for kubeconfig in admin.conf super-admin.conf controller-manager.conf scheduler.conf; do
        [ -s "$kubernetes/$kubeconfig" ] || continue
        with_own_copy embed "$kubernetes/$kubeconfig" certificate-authority "$trusted"
    done
}
# An API server may take a minute to notice a new file. One that does not listen reads it when it starts.
is_served() {
    address=localhost:$(api_server_flag secure-port)
    served=$(timeout 4 openssl s_client -connect "$address" </dev/null 2>/dev/null | openssl x509 2>/dev/null)
    [ -z "$served" ] || [ "$served" = "$(openssl x509 -in "$pki/apiserver.crt")" ]
}
