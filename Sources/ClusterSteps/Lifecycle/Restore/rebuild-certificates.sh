# Gives a rebuilt master certificates of its own. $1 is `same` or `moved`: whether its name and address are the old ones.
# $2 is `etcd/ca` if kubeadm has issued etcd's certificates too; those of another etcd stay as they were.
. Basics/earlier-attempt.sh
. Components/Certificates/kubeadm-issuing.sh
set_up_certificates "$1" "$2"
read_kubelet
set_up_issuing "$3"
shift 3
await_earlier_attempt rebuild 90

# List the CAs here, because the manifests that would show which are in use are parked.
authorities="ca front-proxy-ca $2"
for leaf in $leaves; do
    is_used "$leaf" || continue
    case $1:$leaf in
    moved:apiserver | moved:etcd-server | moved:etcd-peer) create_leaf "$leaf" ;;
    *) renew_leaf "$leaf" ;;
    esac
done

# The kubelet rotates the file that this link names.
sign_apart_with ca "$(signing_folder kubelet)"
kubeadm_apart "$configuration" init phase kubeconfig kubelet --kubeconfig-dir "$apart" >/dev/null
certificate=$(embedded "$apart/kubelet.conf" client-certificate)
key=$(embedded "$apart/kubelet.conf" client-key)
fits "$certificate" "$key" || fail 'kubeadm did not issue the certificate of the kubelet'
printf '%s\n' "$certificate" "$key" | replace "${kubelet_pem%/*}/kubelet-client-rebuilt.pem" || exit 1
ln -sfT -- "${kubelet_pem%/*}/kubelet-client-rebuilt.pem" "$kubelet_pem" || exit 1
embed "$kubernetes/kubelet.conf" client-certificate "$certificate" client-key "$key"
