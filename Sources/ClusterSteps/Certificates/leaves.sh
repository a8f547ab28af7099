# What kubeadm's leaf certificates on a master are. Source: kubernetes.io "PKI certificates and requirements".
#
# Each function takes the name that kubeadm has for a leaf. None changes anything.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. Certificates/x509.sh
. Kubernetes/manifest-flags.sh
leaves='apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-client
    etcd-server etcd-peer etcd-healthcheck-client
    admin.conf super-admin.conf controller-manager.conf scheduler.conf'
node=$(uname -n | tr '[:upper:]' '[:lower:]')

leaf_file() {
    case $1 in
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
# Whether this master has the leaf's authority. A kubeconfig that is not there was removed on purpose.
is_used() {
    case " $authorities " in *" $(leaf_authority "$1") "*) ;; *) return 1 ;; esac
    case $1 in *.conf) [ -e "$kubernetes/$1" ] ;; esac
}
leaf_certificate() {
    case $1 in
    *.conf) embedded "$(leaf_file "$1")" client-certificate ;;
    *) cat "$(leaf_file "$1")" 2>/dev/null ;;
    esac
}
leaf_key() {
    case $1 in
    *.conf) embedded "$(leaf_file "$1")" client-key ;;
    *) cat "$(leaf_key_file "$1")" 2>/dev/null ;;
    esac
}

kubeadm_subject() {
    case $1 in
    apiserver | apiserver-etcd-client | etcd-healthcheck-client) echo "/CN=kube-$1" ;;
    apiserver-kubelet-client) echo "/O=system:masters/CN=kube-$1" ;;
    front-proxy-client) echo "/CN=$1" ;;
    etcd-server | etcd-peer) echo "/CN=$node" ;;
    admin.conf) echo /O=kubeadm:cluster-admins/CN=kubernetes-admin ;;
    super-admin.conf) echo /O=system:masters/CN=kubernetes-super-admin ;;
    *) echo "/CN=system:kube-${1%.conf}" ;;
    esac
}
# The subject that it has, or kubeadm's if it cannot be read.
leaf_subject() { subject_of "$(leaf_certificate "$1")" | grep . || kubeadm_subject "$1"; }

# The Service `kubernetes` has the first address of the first range.
api_service_address() (
    ranges=$(api_server_flag service-cluster-ip-range)
    network=${ranges%%/*}
    case $network in
    *::) echo "${network}1" ;;
    *:*) printf '%s:%x\n' "${network%:*}" $((0x${network##*:} + 1)) ;;
    *.*) echo "${network%.*}.$((${network##*.} + 1))" ;;
    esac
)
kubeadm_names() {
    echo "DNS:$node"
    api_server_flag advertise-address | sed 's/^/IP:/'
    if [ "$1" = apiserver ]; then
        printf 'DNS:kubernetes%s\n' '' .default .default.svc .default.svc.cluster.local
        api_service_address | sed 's/^/IP:/'
    else
        printf '%s\n' DNS:localhost IP:127.0.0.1 IP:::1
    fi
}
# NAME [MORE]: a server's names with commas: those that it has, or kubeadm's if it cannot be read. The API's get MORE.
leaf_names() {
    [ "$(leaf_usage "$1")" != clientAuth ] || return 0
    {
        names_of "$(leaf_certificate "$1")" | grep . || kubeadm_names "$1"
        [ "$1" != apiserver ] || printf '%s\n' "${2-}" | tr , '\n'
    } | grep . | sort -u | paste -sd, -
}
