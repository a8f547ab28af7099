# Defines `run_kubectl ARGUMENT…`, and `set_up_kubectl FOLDER ADDRESS PORT SECONDS`, which comes first.
#
# Nothing is written on the host, because kubectl's discovery cache is disabled. Proxies in the host's environment are ignored. kubectl uses
# admin.conf; without that file it uses super-admin.conf, or the API server's client certificate for kubelets. For an address that the
# serving certificate lacks, set `tls_name` to a name that the certificate has.
# Reads: flags_of_pod timeout_factor
# Sets: api_address api_kubeconfig api_port api_url kubectl_timeout kubernetes request_timeout stand_in_pki tls_name
. Access/Kubernetes/manifest-flags.sh
. Access/Kubernetes/kubelet-client-rights.sh
set_up_kubectl() {
    kubernetes=$1
    unset http_proxy https_proxy all_proxy no_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY

    read_flags "$kubernetes/manifests/kube-apiserver.yaml"
    pick "$flags_of_pod" --advertise-address=
    api_address=${picked:-$2}
    case $api_address in *:*) api_address="[$api_address]" ;; esac
    pick "$flags_of_pod" --secure-port=
    api_port=${picked:-$3}
    api_url=https://$api_address:$api_port
    tls_name=

    kubectl_timeout=$4
    request_timeout=$((($4 < 20 ? $4 : 20) * ${timeout_factor:-1}))

    api_kubeconfig=$kubernetes/admin.conf
    stand_in_pki=
    [ ! -r "$api_kubeconfig" ] || return 0
    if [ -r "$kubernetes/super-admin.conf" ]; then
        api_kubeconfig=$kubernetes/super-admin.conf
    elif can_stand_in_for_admin "$kubernetes/pki"; then
        api_kubeconfig=/dev/null
        stand_in_pki=$kubernetes/pki
    fi
}
run_kubectl() {
    GOMAXPROCS=1 timeout "$kubectl_timeout" kubectl --kubeconfig "$api_kubeconfig" --server "$api_url" \
        ${stand_in_pki:+"--certificate-authority=$stand_in_pki/ca.crt"} \
        ${stand_in_pki:+"--client-certificate=$stand_in_pki/apiserver-kubelet-client.crt"} \
        ${stand_in_pki:+"--client-key=$stand_in_pki/apiserver-kubelet-client.key"} \
        ${tls_name:+"--tls-server-name=$tls_name"} --request-timeout="${request_timeout}s" --cache-dir=/dev/null/none "$@"
}
