# Read-only: prints a new kubeconfig. $1 kubeadm's configuration, $2 user, $3 group, $4 its lifetime.
. Components/Certificates/x509.sh
. Components/Certificates/kubeconfig.sh
. Components/Certificates/kubeadm-apart.sh
set_up_certificates "$1" "$2"
make_apart
shift 2
sign_apart_with ca "$pki"
kubeadm_apart "$1" kubeconfig user --client-name "$2" --org "$3" --validity-period "$4" >"$apart/user.conf"
# kubeadm embeds only the first CA of a bundle.
embed "$apart/user.conf" certificate-authority "$(cat "$pki/ca.crt")" && cat "$apart/user.conf"
