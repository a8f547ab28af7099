# Read-only: prints a request for the certificate $1, or nothing if this master does not use it.
. Certificates/leaves.sh
leaf "$1" || exit 0
public_key "$key" >/dev/null || fail "the key of $file cannot be read"
keep_subject; names=$(wanted_names '')
request "$key" "$subject" keyUsage=critical,digitalSignature,keyEncipherment "extendedKeyUsage=$usage" ${names:+"subjectAltName=$names"}
