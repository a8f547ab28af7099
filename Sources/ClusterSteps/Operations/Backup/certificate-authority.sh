# Read-only: the fact `kubernetes.ca`, parsed by CertificateAuthority.
[ -r "$1/ca.crt" ] || {
    echo none
    exit 0
}
for file in "$1/ca.crt" "$1"/retired/*.pem; do
    [ -e "$file" ] || continue
    openssl x509 -in "$file" -noout -pubkey 2>/dev/null | openssl pkey -pubin -outform der 2>/dev/null | sha256sum
done
