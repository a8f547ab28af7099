# Reads certificates with openssl. Issuing them is left to kubeadm: see kubeadm-issuing.sh.
#
# `set_up_certificates PKI KUBERNETES` comes first. Certificates and keys are PEM texts, and reach openssl through pipes only.
# Sets: SSL_CERT_FILE authorities kubelet_outdated kubelet_pem kubernetes pki rotation
. Basics/file-writing.sh
kubelet_pem=/var/lib/kubelet/pki/kubelet-client-current.pem
# This marker exists from a change of the kubelet's files until the kubelet has been restarted.
kubelet_outdated=/var/lib/rollbook-host/kubelet-outdated

set_up_certificates() {
    pki=$1
    kubernetes=$2
    export SSL_CERT_FILE=/dev/null # the system's authorities are never trusted here
    rotation=$pki/rotation
    command -v openssl >/dev/null || fail 'openssl is not installed'
    authorities=ca
    [ ! -e "$kubernetes/manifests/kube-apiserver.yaml" ] || authorities="$authorities front-proxy-ca"
    [ ! -e "$kubernetes/manifests/etcd.yaml" ] || authorities="$authorities etcd/ca"
}

# CERTIFICATE OPTION…
x509() { printf '%s\n' "$1" | { shift && openssl x509 "$@" 2>/dev/null; }; }
subject_of() { x509 "$1" -noout -subject -nameopt compat | sed 's/^subject= *//'; }
names_of() { x509 "$1" -noout -ext subjectAltName | sed '1d; s/IP Address/IP/g; s/ //g' | tr , '\n'; }
# Prints the first and the last second of a certificate's validity.
validity_of() { x509 "$1" -noout -dates | cut -d= -f2 | date -f - +%s | tr '\n' ' '; }
public_key() { printf '%s\n' "$1" | openssl pkey -pubout 2>/dev/null; }
# CERTIFICATE KEY
fits() {
    local public
    public=$(public_key "$2") && [ "$public" = "$(x509 "$1" -noout -pubkey)" ]
}
# CERTIFICATE|'PRIVATE KEY': prints the blocks of that kind on standard input.
blocks_of() { sed -n "/^-----BEGIN .*$1-----/,/^-----END .*$1-----/p"; }

# issuer|subject: prints that name of every certificate on standard input, as it is encoded.
encoded_names() {
    awk -v reader="openssl x509 -noout -$1 -nameopt oid,dump_all,dump_der" '
        /-----BEGIN CERTIFICATE-----/, /-----END CERTIFICATE-----/ { print | reader }
        /-----END CERTIFICATE-----/ { close(reader) }' | sed 's/^[a-z]*= *//'
}
# CERTIFICATE AUTHORITY_FILE: Go, and so all of Kubernetes, compares names byte by byte. openssl ignores their encoding.
finds_issuer() {
    local issuers
    issuers=$(printf '%s\n' "$1" | encoded_names issuer)
    [ -n "$issuers" ] && encoded_names subject <"$2" | grep -qxF -- "$issuers"
}
# CERTIFICATE AUTHORITY_FILE [OPTION…]: intermediate CAs may follow the certificate.
verify() (
    chain=$1
    trusted=$2
    shift 2
    # openssl reads the text twice: for the certificate on standard input, and for the intermediates on descriptor 3.
    printf '%s\n' "$chain" | {
        printf '%s\n' "$chain" |
            openssl verify -no-CApath -partial_chain -CAfile "$trusted" -untrusted /dev/fd/3 "$@" 2>&1
    } 3<&0 || exit 1
    finds_issuer "$chain" "$trusted" && exit 0
    echo "depth lookup: its issuer's name is encoded unlike the CA's"
    exit 1
)
