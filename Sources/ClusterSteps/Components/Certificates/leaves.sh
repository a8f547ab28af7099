# Where the leaf certificates of a node are. Source: kubernetes.io "PKI certificates and requirements".
#
# Each function takes the name that kubeadm has for a leaf, or `kubelet`. None changes anything.
# Reads: authorities kubelet_pem kubernetes pki
# Sets: leaves
. Components/Certificates/x509.sh
. Components/Certificates/kubeconfig.sh
. Access/Kubernetes/kubelet-files.sh
. Access/Kubernetes/manifest-flags.sh
. Access/Kubernetes/yaml-values.sh
leaves='apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-client
    etcd-server etcd-peer etcd-healthcheck-client
    admin.conf super-admin.conf controller-manager.conf scheduler.conf'

leaf_file() {
    case $1 in
    kubelet) echo "$kubernetes/kubelet.conf" ;;
    *.conf) echo "$kubernetes/$1" ;;
    etcd-*) echo "$pki/etcd/${1#etcd-}.crt" ;;
    *) echo "$pki/$1.crt" ;;
    esac
}
leaf_key_file() { leaf_file "$1" | sed 's/[.]crt$/.key/'; }
leaf_authority() {
    case $1 in
    etcd-* | apiserver-etcd-client) echo etcd/ca ;;
    front-proxy-client) echo front-proxy-ca ;;
    *) echo ca ;;
    esac
}
leaf_usage() {
    case $1 in
    apiserver) echo serverAuth ;;
    etcd-server | etcd-peer) echo serverAuth,clientAuth ;;
    *) echo clientAuth ;;
    esac
}
# Whether this node has the leaf's CA. A kubeconfig that is not there was removed on purpose.
is_used() {
    case " $authorities " in *" $(leaf_authority "$1") "*) ;; *) return 1 ;; esac
    case $1 in *.conf | kubelet) [ -e "$(leaf_file "$1")" ] ;; esac
}
# FIELD: what kubelet.conf embeds, or the file that it names. If it has lost both, the file that the kubelet rotates.
kubelet_credential() {
    local named
    embedded "$kubernetes/kubelet.conf" "$1" | grep . && return 0
    named=$(field_of "$kubernetes/kubelet.conf" "$1")
    cat "${named:-$kubelet_pem}" 2>/dev/null
}
leaf_certificate() {
    case $1 in
    kubelet) kubelet_credential client-certificate | blocks_of CERTIFICATE ;;
    *.conf) embedded "$(leaf_file "$1")" client-certificate ;;
    *) cat "$(leaf_file "$1")" 2>/dev/null ;;
    esac
}
leaf_key() {
    case $1 in
    kubelet) kubelet_credential client-key | blocks_of 'PRIVATE KEY' ;;
    *.conf) embedded "$(leaf_file "$1")" client-key ;;
    *) cat "$(leaf_key_file "$1")" 2>/dev/null ;;
    esac
}

# The name in the kubelet's certificate; without one, the name that the kubelet is started with.
node_name() {
    subject_of "$(leaf_certificate kubelet)" | sed -n 's/.*CN=system:node:\([^/]*\).*/\1/p' | grep . && return 0
    kubelet_node_name
}
# ADDRESS:PORT of the cluster's API, as a master's administrators reach it.
api_endpoint() {
    local kubeconfig
    for kubeconfig in admin.conf super-admin.conf; do
        server_of "$kubernetes/$kubeconfig" | sed -n 's#^https://\([^/]*\).*#\1#p' | grep . && return 0
    done
}
