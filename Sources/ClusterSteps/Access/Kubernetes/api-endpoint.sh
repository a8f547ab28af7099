# Defines `endpoint FILE`, which prints the name that a kubeconfig has for the API servers; it fails for an address.
#
# With a name as controlPlaneEndpoint kubeadm leaves the VIP's address out of the certificates: clients ask for that name.
endpoint() {
    endpoint_name=$(sed -n '/^ *server: *https:/{s#^ *server: *https://\([^]:/[]*\).*#\1#;/[^0-9.]/{p;q;};}' "$1" 2>/dev/null)
    [ -n "$endpoint_name" ] && printf '%s\n' "$endpoint_name"
}
