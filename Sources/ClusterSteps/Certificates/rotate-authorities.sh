# Changes a master's files for the phase $1 of a CA rotation. Each phase can be repeated from wherever it was cut off.
#
# The first certificate of a bundle is always the one that fits the key beside it.
. Certificates/leaf-writing.sh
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
    subject=/CN=kubernetes-$(echo "$1" | tr / -)-$(date -u +%Y%m%d%H%M)
    new_key | replace "$new/$1.key" || exit 1
    sign_authority "$new/$1.key" "$subject" | replace "$new/$1.crt" || exit 1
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
    # The API server keeps the certificate that it serves: its clients may know only the old authority.
    for name in $leaves; do
        if [ "$name" != apiserver ] && is_used "$name"; then reissue "$name"; fi
    done
    date -u +%FT%TZ | replace "$rotation/published"
    ;;
serve)
    if is_used apiserver; then reissue apiserver; fi
    within 90 is_served || fail 'the API server does not load its new certificate'
    ;;
drop)
    for authority in $authorities; do trust "$authority" "$new/$authority.crt"; done
    embed_authority
    sign_with "$rotation/signing.crt" "$pki/ca.crt"
    ;;
esac
