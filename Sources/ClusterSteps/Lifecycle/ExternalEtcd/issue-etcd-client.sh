# Read-only: prints the CAs that this member trusts, a new client certificate for API servers, and its key.
# $1 kubeadm's configuration.
. Components/Certificates/x509.sh
. Components/Certificates/kubeadm-apart.sh
set_up_certificates "$1" "$2"
make_apart
shift 2
# The new CA signs as soon as this member trusts it. The caller ensures that the other members trust it too.
signer=$pki
case $(cat "$rotation/phase" 2>/dev/null) in '' | create) ;; *) signer=$rotation/new ;; esac
sign_apart_with etcd/ca "$signer"
kubeadm_apart "$1" init phase certs apiserver-etcd-client >/dev/null
issued=$(cat "$apart/pki/apiserver-etcd-client.crt") && key=$(cat "$apart/pki/apiserver-etcd-client.key") || exit 1
fits "$issued" "$key" || fail 'kubeadm did not issue apiserver-etcd-client'
trusted=$(cat "$pki/etcd/ca.crt") || exit 1
printf '%s\n---8<---\n' "$trusted" "$issued" "$key"
