# Changes a master's files for a phase of a CA rotation. $1 the phase.
#
# Each phase can be repeated after an interruption at any point.
. Components/Certificates/authority-pairs.sh
. Access/Kubernetes/manifest-editing.sh
set_up_certificates "$1" "$2"
read_kubelet
set_up_issuing "$3"
shift 3

signing_flags='cluster-signing-cert-file cluster-signing-kubelet-serving-cert-file cluster-signing-kubelet-client-cert-file
    cluster-signing-kube-apiserver-client-cert-file cluster-signing-legacy-unknown-cert-file'

# FROM TO, both below `pki`: changes the certificate that the controller manager signs with, unless the operator gave it another one.
sign_with() {
    local manifest signing_flag mounted_pki
    manifest=$kubernetes/manifests/kube-controller-manager.yaml
    for signing_flag in $signing_flags; do
        pick_flag "$manifest" "$signing_flag"
        [ "$picked" -ef "$pki/$1" ] || continue
        # The pod has the folder only under the flag's name for it. With Kubespray that is `ssl`, and `pki` is a link.
        mounted_pki=${picked%/"$1"}
        [ "$mounted_pki" -ef "$pki" ] || mounted_pki=$pki
        set_flags "$manifest" "--$signing_flag=$mounted_pki/$2"
    done
}
# The controller manager refuses a bundle as the certificate that it signs with.
sign_with_first_of_bundle() {
    openssl x509 -in "$pki/ca.crt" | replace "$rotation/signing.crt" 644 || exit 1
    sign_with ca.crt rotation/signing.crt
}

case $1 in
create)
    for authority in $authorities; do
        keep_old "$authority"
        make_new "$authority"
    done
    # With this file, a restore recognises that older backups belong to this cluster.
    digest=$(sha256sum <"$pki/ca.crt" | cut -c1-16)
    replace "$pki/retired/$digest.pem" 644 <"$pki/ca.crt"
    ;;
accept)
    for authority in $authorities; do trust "$authority" "$rotation/old/$authority.crt" "$rotation/new/$authority.crt"; done
    embed_authority
    sign_with_first_of_bundle
    ;;
issue)
    for authority in $authorities; do
        replace "$pki/$authority.key" <"$rotation/new/$authority.key" || exit 1
        trust "$authority" "$rotation/new/$authority.crt" "$rotation/old/$authority.crt"
    done
    embed_authority
    sign_with_first_of_bundle
    # The old CA signs the API server's certificate once more, so that it lasts until the rotation is finished.
    for name in $leaves; do
        if is_used "$name"; then renew_leaf "$name"; fi
    done
    date -u +%FT%TZ | replace "$rotation/published"
    ;;
serve)
    renew_leaf apiserver "$pki"
    ;;
drop)
    for authority in $authorities; do trust "$authority" "$rotation/new/$authority.crt"; done
    embed_authority
    sign_with rotation/signing.crt ca.crt
    ;;
esac
