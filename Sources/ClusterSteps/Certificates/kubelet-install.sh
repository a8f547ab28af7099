# Installs ca.crt and the certificate on standard input, if any, where the kubelet rotates it from then on.
. Certificates/x509.sh
conf=$kubernetes/kubelet.conf; cert=$(cat)
embed "$conf" certificate-authority "$(cat "$pki/ca.crt")" || exit 1
if [ -n "$cert" ]; then
  key=$(cat "$kubelet_pem.key"); fits "$cert" "$key" || fail "the kubelet's new certificate does not fit its key"
  pair=${kubelet_pem%current.pem}$(date +%F-%H-%M-%S).pem
  printf '%s\n' "$cert" "$key" | replace "$pair" && ln -sfn "$pair" "$kubelet_pem" || exit 1
  sed -E "s#^( *client-(certificate|key))(-data)?:.*#\1: $kubelet_pem#" "$conf" | replace "$conf" || exit 1
  rm -f "$kubelet_pem.key"
fi
systemctl restart kubelet
