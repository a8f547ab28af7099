# Read-only: prints a request for the certificate $1, with the key, subject and names that it has.
#
# `kubeadm certs generate-csr` would make new keys, which the host would have to store until the request is signed.
. Components/Certificates/leaves.sh
set_up_certificates "$1" "$2"
read_kubelet
shift 2
certificate=$(leaf_certificate "$1")
names=$(names_of "$certificate" | grep . | paste -sd, -)
leaf_key "$1" | openssl req -new -key /dev/stdin -subj "$(subject_of "$certificate")" \
    -addext keyUsage=critical,digitalSignature,keyEncipherment -addext "extendedKeyUsage=$(leaf_usage "$1")" \
    ${names:+-addext "subjectAltName=$names"}
