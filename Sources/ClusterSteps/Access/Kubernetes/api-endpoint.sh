# Defines `find_endpoint_name KUBECONFIG`, which sets `tls_name` to the name that it has for the API servers; to nothing for an address.
#
# With a name as controlPlaneEndpoint kubeadm leaves the VIP's address out of the certificates: clients ask for that name.
# Sets: tls_name
. Access/Kubernetes/yaml-values.sh
find_endpoint_name() {
    local url
    for url in $(servers_of "$1"); do
        case $url in https://*) tls_name=${url#https://} ;; *) continue ;; esac
        tls_name=${tls_name%%[!A-Za-z0-9._-]*}
        case $tls_name in *[!0-9.]*) return 0 ;; esac
    done
    tls_name=
}
