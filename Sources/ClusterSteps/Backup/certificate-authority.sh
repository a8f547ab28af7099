# Read-only: the fact `kubernetes.ca`, parsed by CertificateAuthority.
[ -r "$1/ca.crt" ] || { echo none; exit 0; }
openssl x509 -in "$1/ca.crt" -noout -pubkey 2>/dev/null | openssl pkey -pubin -outform der 2>/dev/null | sha256sum
