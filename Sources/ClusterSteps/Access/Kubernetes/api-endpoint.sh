# Defines `find_endpoint_name FILE`, which sets `named` to the name that a kubeconfig has for the API servers; to nothing for an address.
#
# With a name as controlPlaneEndpoint kubeadm leaves the VIP's address out of the certificates: clients ask for that name.
find_endpoint_name() {
    named=
    [ -r "$1" ] || return 0
    has_endpoint=
    while read -r endpoint_key endpoint_url _ || [ -n "$endpoint_key" ]; do
        # The rest of the file is long, and has no server.
        [ "$has_endpoint $endpoint_key" != 'yes users:' ] || break
        endpoint_url=${endpoint_url#[\"\']}
        case "$endpoint_key $endpoint_url" in 'server: https://'*) named=${endpoint_url#https://} ;; *) continue ;; esac
        has_endpoint=yes
        named=${named%%[!A-Za-z0-9._-]*}
        case $named in *[!0-9.]*) return 0 ;; esac
    done <"$1"
    named=
}
