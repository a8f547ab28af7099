# Read-only: the fact `certificates.issuer`, parsed by IssuingMaster.
. Components/Certificates/leaves.sh
set_up_certificates "$1" "$2"
read_kubelet
# CERTIFICATE: prints its key's algorithm and size, and its first and last second.
terms_of() {
    local text
    text=$(x509 "$1" -noout -text) || return 1
    printf '%s\n' "$text" | sed -n 's/^ *Public Key Algorithm: *//p; s/^.*Public-Key: (\([0-9]*\) bit)/\1/p' | tr '\n' ' '
    validity_of "$1"
    echo
}
echo '[kubeadm]'; kubeadm version -o short 2>/dev/null
echo '[node]'; node_name
echo '[address]'; pick_api_server_flag advertise-address; echo "$picked"
echo '[port]'; pick_api_server_flag secure-port; echo "$picked"
echo '[endpoint]'; api_endpoint
echo '[services]'; pick_api_server_flag service-cluster-ip-range; echo "$picked"
echo '[domain]'; kubelet_setting clusterDomain
echo '[etcd]'
for flag in advertise-client-urls initial-advertise-peer-urls; do
    pick_flag "$kubernetes/manifests/etcd.yaml" "$flag"
    with_parts , "$picked" printf '%s\n'
done
echo '[authority]'; terms_of "$(cat "$pki/ca.crt" 2>/dev/null)"
echo '[leaf]'
for name in $leaves; do terms_of "$(leaf_certificate "$name")" && break; done
echo '[end]'
