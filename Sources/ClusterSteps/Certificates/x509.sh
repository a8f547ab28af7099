# Reads, requests and signs certificates with openssl, which needs neither the API nor kubeadm's configuration.
#
# $1 is the folder of certificates and $2 that of kubernetes; both are taken off the arguments. Certificates and keys are
# PEM texts, and reach openssl through pipes only.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. General/file-writing.sh
pki=$1
kubernetes=$2
shift 2
export SSL_CERT_FILE=/dev/null # the system's authorities are never trusted here
rotation=$pki/rotation
kubelet_pem=/var/lib/kubelet/pki/kubelet-client-current.pem
command -v openssl >/dev/null || fail 'openssl is not installed'
authorities=ca
[ ! -e "$kubernetes/manifests/kube-apiserver.yaml" ] || authorities="$authorities front-proxy-ca"
[ ! -e "$kubernetes/manifests/etcd.yaml" ] || authorities="$authorities etcd/ca"

# CERTIFICATE OPTION…
x509() { printf '%s\n' "$1" | { shift && openssl x509 "$@" 2>/dev/null; }; }
subject_of() { x509 "$1" -noout -subject -nameopt compat | sed 's/^subject= *//'; }
names_of() { x509 "$1" -noout -ext subjectAltName | sed '1d; s/IP Address/IP/g; s/ //g' | tr , '\n'; }
# Prints the first and the last second of a certificate's validity.
validity_of() { x509 "$1" -noout -dates | cut -d= -f2 | date -f - +%s | tr '\n' ' '; }
public_key() { printf '%s\n' "$1" | openssl pkey -pubout 2>/dev/null; }
# CERTIFICATE KEY
fits() { public=$(public_key "$2") && [ "$public" = "$(x509 "$1" -noout -pubkey)" ]; }
new_key() { openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 2>/dev/null; }

# issuer|subject: prints that name of every certificate on standard input, as it is encoded.
encoded_names() {
    awk -v reader="openssl x509 -noout -$1 -nameopt oid,dump_all,dump_der" '
        /-----BEGIN CERTIFICATE-----/, /-----END CERTIFICATE-----/ { print | reader }
        /-----END CERTIFICATE-----/ { close(reader) }' | sed 's/^[a-z]*= *//'
}
# CERTIFICATE AUTHORITY_FILE: Go, and so all of Kubernetes, compares names byte by byte. openssl ignores their encoding.
finds_issuer() {
    issuers=$(printf '%s\n' "$1" | encoded_names issuer)
    [ -n "$issuers" ] && encoded_names subject <"$2" | grep -qxF -- "$issuers"
}
# CERTIFICATE AUTHORITY_FILE [OPTION…]: intermediate authorities may follow the certificate.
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

# KUBECONFIG FIELD: prints what is embedded.
embedded() { sed -n "s/^ *$2-data: *//p" "$1" 2>/dev/null | head -n 1 | base64 -d 2>/dev/null; }
# KUBECONFIG FIELD TEXT: replaces it. sed gets its program through a pipe, because the text may be a key.
embed() {
    [ "$(embedded "$1" "$2")" != "$3" ] || return 0
    encoded=$(printf '%s\n' "$3" | base64 -w 0) || return 1
    printf 's|^\\( *%s-data:\\).*|\\1 %s|\n' "$2" "$encoded" | sed -f - "$1" | replace "$1"
}

# KEY SUBJECT [EXTENSION…]: prints a signing request.
request() (
    key=$1
    subject=$2
    shift 2
    for extension; do
        shift
        set -- "$@" -addext "$extension"
    done
    printf '%s\n' "$key" | openssl req -new -key /dev/stdin -subj "$subject" "$@"
)
# DAYS EXTENSIONS OPTION…: signs the request on standard input, and ignores the extensions that it asks for.
sign() (
    days=$1
    extensions=$2
    shift 2
    work=$(mktemp -d) && cd "$work" || exit 1
    trap 'rm -rf "$work"' EXIT
    cat >request
    : >index
    openssl rand -hex 16 >serial
    printf '%s\n' \
        '[own]' database=index serial=serial new_certs_dir=. default_md=sha256 policy=any x509_extensions=wanted \
        '[any]' commonName=supplied organizationName=optional \
        '[wanted]' "$extensions" >config
    # Like kubeadm's, the certificate starts five minutes ago, for hosts whose clocks are behind.
    start=$(date -u -d '5 minutes ago' +%y%m%d%H%M%SZ)
    openssl ca -batch -config config -name own -notext -preserveDN -in request -days "$days" -startdate "$start" "$@" \
        2>said || fail "openssl cannot sign: $(sed -n 2p said)"
)
# AUTHORITY USAGE NAMES [OPTION…]
sign_leaf() (
    signer=$pki/$1
    extensions=$(printf '%s\n' basicConstraints=critical,CA:FALSE keyUsage=critical,digitalSignature,keyEncipherment \
        authorityKeyIdentifier=keyid "extendedKeyUsage=$2" ${3:+"subjectAltName=$3"})
    shift 3
    sign 365 "$extensions" -cert "$signer.crt" -keyfile "$signer.key" "$@"
)
# KEY_FILE SUBJECT: prints an authority that is valid for ten years.
sign_authority() (
    extensions=$(printf '%s\n' basicConstraints=critical,CA:TRUE subjectKeyIdentifier=hash \
        keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign)
    request "$(cat "$1")" "$2" | sign 3650 "$extensions" -selfsign -keyfile "$1"
)
