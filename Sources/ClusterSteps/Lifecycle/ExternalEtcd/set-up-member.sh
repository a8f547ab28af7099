# Gives a host the certificates of an etcd member, and a kubelet that belongs to no cluster. etcd is not started.
#
# $1 the kubelet's configuration, $2 etcd's data, $3 `first` to create the CA.
. Basics/earlier-attempt.sh
. Components/Certificates/kubeadm-issuing.sh
set_up_certificates "$1" "$2"
read_kubelet
set_up_issuing "$3"
shift 3

make_authority() {
    clear_apart
    kubeadm_apart "$configuration" init phase certs etcd-ca >/dev/null
    replace "$pki/etcd/ca.key" <"$apart/pki/etcd/ca.key" || exit 1
    replace "$pki/etcd/ca.crt" 644 <"$apart/pki/etcd/ca.crt" || exit 1
}

await_earlier_attempt certificates 120
[ "$3" != first ] || [ -e "$pki/etcd/ca.crt" ] || make_authority
for name in etcd-server etcd-peer etcd-healthcheck-client; do create_leaf "$name"; done
(umask 077 && mkdir -p "$2" "$kubernetes/manifests") || exit 1
printf '%s\n' "$1" | replace /var/lib/kubelet/config.yaml || exit 1
# Without a kubeconfig, the kubelet runs static pods and nothing else.
printf '%s\n' '[Service]' 'Environment="KUBELET_KUBECONFIG_ARGS="' |
    replace /etc/systemd/system/kubelet.service.d/20-rollbook-etcd.conf 644 || exit 1
systemctl daemon-reload && systemctl enable -q kubelet && systemctl restart kubelet || exit 1
is_healthy() { curl -q -sf --noproxy '*' -m 2 -o /dev/null http://127.0.0.1:10248/healthz; }
within 60 is_healthy || fail "the kubelet does not run: $(journalctl -q -o cat -u kubelet | grep -E 'command failed|^Error' | tail -n 1)"
