# Read-only: prints a request for the certificate $1, or nothing if this master does not use it.
. Certificates/leaves.sh
is_used "$1" || exit 0
key=$(leaf_key "$1")
public_key "$key" >/dev/null || fail "the key of $(leaf_file "$1") cannot be read"
names=$(leaf_names "$1")
request "$key" "$(leaf_subject "$1")" keyUsage=critical,digitalSignature,keyEncipherment \
    "extendedKeyUsage=$(leaf_usage "$1")" ${names:+"subjectAltName=$names"}
