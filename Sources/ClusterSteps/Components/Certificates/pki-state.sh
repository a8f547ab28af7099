# Read-only: the fact `certificates.state`, parsed by PKIState. Dates are not checked here: the host's clock may be wrong.
. Components/Certificates/leaves.sh
set_up_certificates "$1" "$2"
read_kubelet
# A kubeconfig that names a file instead reads ca.crt itself.
trusts_authority() {
    local trusted
    trusted=$(embedded "$1" certificate-authority)
    [ -z "$trusted" ] || [ "$trusted" = "$(cat "$pki/ca.crt")" ]
}
# NAME FILE AUTHORITY CERTIFICATE KEY
row() {
    local times state
    times=$(validity_of "$4")
    if [ "${2##*.}" = conf ] && is_hand_made "$2"; then
        state=hand-made
    elif [ -z "$times" ]; then
        state=unreadable
    elif [ "$1" = "$3" ] && [ ! -e "$pki/$1.key" ]; then
        state=external
    elif ! fits "$4" "$5"; then
        state=mismatched
    elif [ "$1" != "$3" ] && ! verify "$4" "$pki/$3.crt" -no_check_time >/dev/null; then
        state=foreign
    elif [ "${2##*.}" = conf ] && ! is_complete "$2"; then
        state=incomplete
    elif [ "${2##*.}" = conf ] && ! trusts_authority "$2"; then
        state=distrusting
    elif [ "$1" = kubelet ] && [ -e "$kubelet_outdated" ]; then
        state=unloaded
    else
        state=sound
    fi
    echo "$1 $3 $state ${times:-0 0} $2"
}

echo '[certificates]'
for name in $authorities; do
    row "$name" "$pki/$name.crt" "$name" "$(cat "$pki/$name.crt")" "$(cat "$pki/$name.key")"
done 2>/dev/null
# A worker has only the cluster's CA, and its kubelet.
[ "$authorities" != ca ] || leaves=
for name in $leaves kubelet; do
    is_used "$name" || continue
    row "$name" "$(leaf_file "$name")" "$(leaf_authority "$name")" "$(leaf_certificate "$name")" "$(leaf_key "$name")"
done

echo '[intermediate]'
for name in $authorities; do
    first=$(openssl x509 -in "$pki/$name.crt" 2>/dev/null) || continue
    [ "$(x509 "$first" -noout -issuer_hash)" = "$(x509 "$first" -noout -subject_hash)" ] || echo "$name"
done
echo '[node]'
node_name
echo '[names]'
names_of "$(leaf_certificate apiserver)" | cut -d: -f2-
echo '[endpoint]'
api_endpoint | sed 's/:[0-9]*$//' | tr -d '[]'
echo '[pending]'
cat /var/lib/rollbook-host/certificates/restart 2>/dev/null
echo '[end]'
