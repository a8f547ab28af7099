# $1 the phase: changes a master's files. The first certificate of a bundle is always the one that fits the key beside it.
. Certificates/leaves.sh
# The controller manager refuses a bundle as the certificate that it signs with.
sign_with() {
  manifest=$kubernetes/manifests/kube-controller-manager.yaml
  sed "s|--cluster-signing-cert-file=$1|--cluster-signing-cert-file=$2|" "$manifest" | replace "$manifest" || exit 1
}
for name in $authorities; do
  old=$rotation/old/$name new=$rotation/new/$name
  case $1 in
  create)
    replace "$old.key" <"$pki/$name.key" && replace "$old.crt" <"$pki/$name.crt" || exit 1
    [ -e "$new.crt" ] || { new_key | replace "$new.key" &&
      sign_authority "$new.key" "/CN=kubernetes-$(echo "$name" | tr / -)-$(date -u +%Y%m%d%H%M)" | replace "$new.crt"; } ;;
  accept) awk 1 "$old.crt" "$new.crt" | replace "$pki/$name.crt" ;;
  issue) replace "$pki/$name.key" <"$new.key" && awk 1 "$new.crt" "$old.crt" | replace "$pki/$name.crt" ;;
  drop) replace "$pki/$name.crt" <"$new.crt" ;;
  esac || exit 1
done
case $1 in
# By this, a restore knows that older backups are of this cluster.
create) replace "$pki/retired/$(sha256sum <"$pki/ca.crt" | cut -c1-16).pem" 644 <"$pki/ca.crt" ;;
accept | issue)
  embed_authority
  openssl x509 -in "$pki/ca.crt" | replace "$rotation/signing.crt" 644 || exit 1
  sign_with "$pki/ca.crt" "$rotation/signing.crt"
  [ "$1" = issue ] || exit 0
  for name in $leaves; do if [ "$name" != apiserver ] && leaf "$name"; then reissue ''; fi; done
  date -u +%FT%TZ | replace "$rotation/published" ;;
serve)
  leaf apiserver && reissue ''
  within 90 is_served || fail 'the API server does not load its new certificate' ;;
drop) embed_authority; sign_with "$rotation/signing.crt" "$pki/ca.crt" ;;
esac
