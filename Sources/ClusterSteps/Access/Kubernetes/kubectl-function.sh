# Defines `K`, and `set_up_kubectl FOLDER ADDRESS PORT SECONDS`, which comes first and sets `kubernetes` and `server`.
#
# Nothing is written on the host, because kubectl's discovery cache is disabled. Proxies in the host's environment are ignored. kubectl uses
# admin.conf; without that file it uses super-admin.conf, or the API server's client certificate for kubelets. For an address that the
# serving certificate lacks, set `named` to a name that the certificate has.
. Access/Kubernetes/manifest-flags.sh
. Access/Kubernetes/kubelet-client-rights.sh
set_up_kubectl() {
    kubernetes=$1; address=$2; port=$3; limit=$4
    unset http_proxy https_proxy all_proxy no_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY
    read_flags "$kubernetes/manifests/kube-apiserver.yaml"
    pick "$flags_of_pod" --advertise-address=; address=${picked:-$address}
    pick "$flags_of_pod" --secure-port=; port=${picked:-$port}
    case $address in *:*) address="[$address]" ;; esac
    server=https://$address:$port; named=
    request_timeout=20; [ "$limit" -ge 20 ] || request_timeout=$limit
    request_timeout=$((request_timeout * ${timeout_factor:-1}))
    conf=$kubernetes/admin.conf; own=
    if [ ! -r "$conf" ]; then
        if [ -r "$kubernetes/super-admin.conf" ]; then conf=$kubernetes/super-admin.conf
        elif can_stand_in_for_admin "$kubernetes/pki"; then conf=/dev/null; own=$kubernetes/pki; fi
    fi
}
K() {
    GOMAXPROCS=1 timeout "$limit" kubectl --kubeconfig "$conf" --server "$server" ${own:+"--certificate-authority=$own/ca.crt"} \
        ${own:+"--client-certificate=$own/apiserver-kubelet-client.crt"} ${own:+"--client-key=$own/apiserver-kubelet-client.key"} \
        ${named:+"--tls-server-name=$named"} --request-timeout="${request_timeout}s" --cache-dir=/dev/null/none "$@"
}
