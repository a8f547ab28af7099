# Read-only: waits until the API server serves apiserver.crt. It may take a minute to notice a new file.
# Sets: served
. Components/Certificates/leaves.sh
set_up_certificates "$1" "$2"
read_kubelet
pick_api_server_flag bind-address
address=$picked
case $address in
'' | 0.0.0.0 | ::) address=localhost ;;
*:*) address="[$address]" ;;
esac
pick_api_server_flag secure-port
address=$address:${picked:-6443}

is_served() {
    served=$(timeout 4 openssl s_client -connect "$address" </dev/null 2>/dev/null | openssl x509 2>/dev/null)
    [ -n "$served" ] && [ "$served" = "$(openssl x509 -in "$pki/apiserver.crt")" ]
}
if ! within 90 is_served; then
    [ -n "$served" ] || fail "the API server does not answer at $address"
    fail "the API server at $address does not load its new certificate"
fi
