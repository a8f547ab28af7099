# Read-only: the fact `certificates.state`, parsed by PKIState. Times are not judged here: the host's clock may be wrong.
. Certificates/leaves.sh
# A kubeconfig that names a file instead reads ca.crt itself.
trusts_authority() {
    trusted=$(embedded "$1" certificate-authority)
    [ -z "$trusted" ] || [ "$trusted" = "$(cat "$pki/ca.crt")" ]
}
# NAME FILE AUTHORITY CERTIFICATE KEY
row() {
    times=$(validity_of "$4")
    if [ -z "$times" ]; then
        state=unreadable
    elif [ "$1" = "$3" ] && [ ! -e "$pki/$1.key" ]; then
        state=external
    elif ! fits "$4" "$5"; then
        state=mismatched
    elif [ "$1" != "$3" ] && ! verify "$4" "$pki/$3.crt" -no_check_time >/dev/null; then
        state=foreign
    elif [ "${2##*.}" = conf ] && ! trusts_authority "$2"; then
        state=distrusting
    else
        state=sound
    fi
    echo "$1 $3 $state ${times:-0 0} $2"
}

echo '[certificates]'
for name in $authorities; do
    row "$name" "$pki/$name.crt" "$name" "$(cat "$pki/$name.crt")" "$(cat "$pki/$name.key")"
done 2>/dev/null
# A worker has only the cluster's authority, and no leaves.
[ "$authorities" = ca ] || for name in $leaves; do
    is_used "$name" || continue
    row "$name" "$(leaf_file "$name")" "$(leaf_authority "$name")" "$(leaf_certificate "$name")" "$(leaf_key "$name")"
done
kubeconfig=$kubernetes/kubelet.conf
certificate=$(embedded "$kubeconfig" client-certificate)
key=$(embedded "$kubeconfig" client-key)
if [ -z "$certificate" ]; then
    certificate=$(cat "$kubelet_pem" 2>/dev/null)
    key=$certificate
fi
[ ! -e "$kubeconfig" ] || row kubelet "$kubeconfig" ca "$certificate" "$key"

echo '[intermediate]'
for name in $authorities; do
    first=$(openssl x509 -in "$pki/$name.crt" 2>/dev/null) || continue
    [ "$(x509 "$first" -noout -issuer_hash)" = "$(x509 "$first" -noout -subject_hash)" ] || echo "$name"
done
echo '[node]'
subject_of "$certificate" | sed -n 's/.*CN=system:node:\([^/]*\).*/\1/p'
echo "$node"
echo '[names]'
names_of "$(leaf_certificate apiserver)" | cut -d: -f2-
echo '[endpoint]'
sed -n 's#^ *server: *https://##p' "$kubernetes/admin.conf" 2>/dev/null | sed 's/:[0-9]*$//' | tr -d '[]'
echo '[pending]'
cat /var/lib/rollbook-host/certificates/restart 2>/dev/null
echo '[end]'
