# Points a node's kubeconfigs to $1, once the API answers there with a certificate for that address.
. Components/Certificates/leaf-writing.sh
set_up_certificates "$1" "$2"
read_kubelet
shift 2
point() { sed "s|^\( *server:\).*|\1 https://$2|" "$1" | replace "$1"; }
within 70 curl -q -gs --noproxy '*' -m 3 -o /dev/null --cacert "$pki/ca.crt" "https://$1/version" ||
    fail "the API does not answer at $1; run load-balancers-configure first"
for kubeconfig in admin.conf super-admin.conf kubelet.conf; do
    [ ! -e "$kubernetes/$kubeconfig" ] || with_own_copy point "$kubernetes/$kubeconfig" "$1"
done
systemctl restart kubelet
