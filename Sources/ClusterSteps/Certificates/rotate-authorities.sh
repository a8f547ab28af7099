# Changes a master's files for a phase of a CA rotation. $1 kubeadm's configuration, $2 the phase.
#
# Each phase can be repeated from wherever it was cut off. The first certificate of a bundle is always the one that fits
# the key beside it.
. Certificates/kubeadm-issuing.sh
. Kubernetes/manifest-editing.sh
old=$rotation/old
new=$rotation/new

# AUTHORITY
keep_old() {
    replace "$old/$1.key" <"$pki/$1.key" || exit 1
    replace "$old/$1.crt" <"$pki/$1.crt" || exit 1
}
# AUTHORITY: unless it came from the master before this one.
make_new() {
    [ ! -e "$new/$1.crt" ] || return 0
    name=$(echo "$1" | tr / -)
    clear_apart
    kubeadm_apart "$configuration" init phase certs "$name" >/dev/null
    replace "$new/$1.key" <"$apart/pki/$1.key" || exit 1
    renamed "$apart/pki/$1" "kubernetes-$name-$(date -u +%Y%m%d%H%M)" | replace "$new/$1.crt" || exit 1
}
# PAIR NAME: prints that authority under another name. kubeadm always takes the same one, and of two with one name, clients
# that use OpenSSL try only the first, unless they have key identifiers. Those that are ten years old have none.
renamed() {
    days=$(validity_of "$(cat "$1.crt")" | awk '{ print int(($2 - $1 - 300 + 86399) / 86400) }')
    printf '%s\n' '[req]' distinguished_name=name x509_extensions=authority '[name]' '[authority]' \
        basicConstraints=critical,CA:TRUE subjectKeyIdentifier=hash \
        keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign >"$apart/openssl.cnf"
    openssl req -config "$apart/openssl.cnf" -new -x509 -key "$1.key" -subj "/CN=$2" -days "$days"
}
# AUTHORITY FILE…: from now on the master trusts these certificates, and no others.
trust() {
    bundle=$(shift && awk 1 "$@") || fail "the certificates of $1 in $rotation cannot be read"
    printf '%s\n' "$bundle" | replace "$pki/$1.crt" || exit 1
}
# FROM TO: changes the certificate that the controller manager signs with, unless the operator gave it another one.
sign_with() {
    manifest=$kubernetes/manifests/kube-controller-manager.yaml
    [ "$(manifest_flag "$manifest" cluster-signing-cert-file)" = "$1" ] || return 0
    set_flags "$manifest" "--cluster-signing-cert-file=$2"
}
# The controller manager refuses a bundle as the certificate that it signs with.
sign_with_first_of_bundle() {
    openssl x509 -in "$pki/ca.crt" | replace "$rotation/signing.crt" 644 || exit 1
    sign_with "$pki/ca.crt" "$rotation/signing.crt"
}

case $1 in
create)
    for authority in $authorities; do
        keep_old "$authority"
        make_new "$authority"
    done
    # By this, a restore knows that older backups are of this cluster.
    digest=$(sha256sum <"$pki/ca.crt" | cut -c1-16)
    replace "$pki/retired/$digest.pem" 644 <"$pki/ca.crt"
    ;;
accept)
    for authority in $authorities; do trust "$authority" "$old/$authority.crt" "$new/$authority.crt"; done
    embed_authority
    sign_with_first_of_bundle
    ;;
issue)
    for authority in $authorities; do
        replace "$pki/$authority.key" <"$new/$authority.key" || exit 1
        trust "$authority" "$new/$authority.crt" "$old/$authority.crt"
    done
    embed_authority
    sign_with_first_of_bundle
    # The old authority signs the API server's once more, so that it lasts until the rotation is finished.
    for name in $leaves; do
        if is_used "$name"; then renew_leaf "$name"; fi
    done
    date -u +%FT%TZ | replace "$rotation/published"
    ;;
serve)
    renew_leaf apiserver "$pki"
    ;;
drop)
    for authority in $authorities; do trust "$authority" "$new/$authority.crt"; done
    embed_authority
    sign_with "$rotation/signing.crt" "$pki/ca.crt"
    ;;
esac
