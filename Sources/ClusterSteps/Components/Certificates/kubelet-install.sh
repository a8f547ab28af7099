# Makes the kubelet trust ca.crt, and restarts it. $1 is ADDRESS:PORT of the API, for a kubelet.conf that has lost it.
#
# Standard input is empty, a kubeconfig of kubeadm with its new certificate and key, or a certificate for the key in use.
. Components/Certificates/leaves.sh
set_up_certificates "$1" "$2"
read_kubelet
shift 2
kubeconfig=$kubernetes/kubelet.conf
given=$(cat)
authority=$(cat "$pki/ca.crt") || exit 1

case $given in
-----BEGIN*)
    certificate=$given
    key=$(leaf_key kubelet)
    ;;
*)
    certificate=$(printf '%s\n' "$given" | embedded - client-certificate)
    key=$(printf '%s\n' "$given" | embedded - client-key)
    ;;
esac
[ -z "$given" ] || fits "$certificate" "$key" || fail "the kubelet's new certificate does not fit its key"
date | replace "$kubelet_outdated" || exit 1
if [ -n "$given" ]; then
    # This is where the kubelet itself keeps and rotates them.
    pair=${kubelet_pem%current.pem}$(date +%F-%H-%M-%S).pem
    printf '%s\n' "$certificate" "$key" | replace "$pair" || exit 1
    ln -sfn "$pair" "$kubelet_pem" && sync "${kubelet_pem%/*}" || exit 1
fi

if ! is_complete "$kubeconfig" && ! is_hand_made "$kubeconfig"; then
    printf '%s\n' 'apiVersion: v1' 'kind: Config' 'current-context: default-context' \
        'clusters:' '- name: default-cluster' '  cluster:' \
        "    certificate-authority-data: $(encoded "$authority")" "    server: https://$1" \
        'contexts:' '- name: default-context' '  context:' '    cluster: default-cluster' '    user: default-auth' \
        'users:' '- name: default-auth' '  user:' "    client-certificate: $kubelet_pem" "    client-key: $kubelet_pem" |
        replace "$kubeconfig" || exit 1
elif ! has_several_entries "$kubeconfig"; then
    embed "$kubeconfig" certificate-authority "$authority" || exit 1
    [ -z "$given" ] || sed -E "s#^( *client-(certificate|key))(-data)?:.*#\1: $kubelet_pem#" "$kubeconfig" |
        replace "$kubeconfig" || exit 1
fi
systemctl restart kubelet && rm -f "$kubelet_outdated"
