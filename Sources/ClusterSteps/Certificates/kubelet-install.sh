# Installs ca.crt and the certificate on standard input, if any, where the kubelet rotates it from then on.
. Certificates/x509.sh
kubeconfig=$kubernetes/kubelet.conf
certificate=$(cat)
authority=$(cat "$pki/ca.crt") || exit 1
embed "$kubeconfig" certificate-authority "$authority" || exit 1
if [ -n "$certificate" ]; then
    key=$(cat "$kubelet_pem.key")
    fits "$certificate" "$key" || fail "the kubelet's new certificate does not fit its key"
    pair=${kubelet_pem%current.pem}$(date +%F-%H-%M-%S).pem
    printf '%s\n' "$certificate" "$key" | replace "$pair" || exit 1
    ln -sfn "$pair" "$kubelet_pem" || exit 1
    sed -E "s#^( *client-(certificate|key))(-data)?:.*#\1: $kubelet_pem#" "$kubeconfig" |
        replace "$kubeconfig" || exit 1
    rm -f "$kubelet_pem.key"
fi
systemctl restart kubelet
