# $1 the CA, $2 `new`, or `copy` when another master's CA is copied next. Components read CAs only when they start.
. Basics/earlier-attempt.sh
. Components/Certificates/x509.sh
. Components/Certificates/renewal-folder.sh
set_up_certificates "$1" "$2"
open_renewal "$3"
shift 3
await_earlier_attempt certificates 60
save_certificates
restart_later kube-apiserver kube-controller-manager kube-scheduler
[ "$1" != etcd/ca ] || restart_later etcd
[ "$2" = new ] || exit 0
# The old certificate is signed again, not recreated: Go finds a certificate's issuer by the bytes of its name, and
# openssl would encode the same name in another way than kubeadm did. Its constraints are kept as well.
renewed=$(openssl x509 -in "$pki/$1.crt" -signkey "$pki/$1.key" -days 3650 2>/dev/null) ||
    fail "openssl cannot sign $pki/$1.crt with $pki/$1.key"
# The file may contain more CAs, such as the second CA of a rotation.
others=$(awk 'ended; /-----END CERTIFICATE-----/ { ended = 1 }' "$pki/$1.crt")
printf '%s\n' "$renewed" ${others:+"$others"} | replace "$pki/$1.crt"
