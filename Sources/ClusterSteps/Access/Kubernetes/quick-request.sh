# Defines `quick_get PATH`, which prints what the API server answers, for a fifth of the processor time that kubectl takes.
#
# The function supports only a kubeconfig as kubeadm writes it: one cluster, one user, and embedded certificates. It fails for any other,
# and leaves it to kubectl to explain a failed request. Exit code 28 means a timeout.
# The key reaches curl through a pipe: it is in no file and on no command line.
. Access/Kubernetes/kubectl.sh

embedded() { sed -n "s/^ *$1-data: *//p" "$conf" | base64 -d 2>/dev/null; }
is_plain_kubeconfig() {
    [ "$(grep -Ec '^ *(certificate-authority|client-certificate|client-key)-data: ' "$conf")" = 3 ] &&
        ! grep -Eq '^ *(tls-server-name|proxy-url|token|tokenFile|exec|as):' "$conf"
}
client_key=
if command -v curl >/dev/null 2>&1 && [ -r "$conf" ] && is_plain_kubeconfig; then
    authority=$(embedded certificate-authority)
    client_certificate=$(embedded client-certificate)
    client_key=$(embedded client-key)
fi

quick_get() {
    [ -n "$client_key" ] && [ -z "$named" ] || return 1
    # The API server indents its JSON for a client that calls itself curl.
    printf '%s\n' "$client_key" | {
        printf '%s\n' "$client_certificate" | {
            printf '%s\n' "$authority" |
                curl -q --silent --fail --location --max-redirs 0 --globoff --max-time "$((limit * ${timeout_factor:-1}))" \
                    --user-agent rollbook --capath /dev/null --cacert /dev/stdin --cert /dev/fd/3 --key /dev/fd/4 "$server$1"
        } 3<&0
    } 4<&0
}
