# Defines `quick_get PATH`, which prints what the API server answers, for a fifth of the processor time that kubectl takes.
# It replaces its subshell.
#
# The function supports only a kubeconfig as kubeadm writes it: one cluster, one user, and embedded certificates. It fails for any other,
# and leaves it to kubectl to explain a failed request. Exit code 28 means a timeout.
# The key reaches curl through a pipe: it is in no file and on no command line.
# shellcheck disable=SC2034 # sets `raw_answer` for the including script
. Access/Kubernetes/kubectl.sh

# Prints the CA, the certificate and the key, each with `|` behind it, and replaces its subshell. Fails unless the kubeconfig is a plain one.
decode_kubeconfig() {
    exec awk '
        function decode(field,   text) {
            text = embedded[field]
            if (text == "") exit 1
            # Line feeds take the place of the padding, at which a decoder may stop. "Cgp8" is two more, and the bar.
            if (!sub(/==$/, "oK", text)) sub(/=$/, "K", text)
            print text "Cgp8" | decoder
        }
        BEGIN { decoder = "exec base64 -d" }
        { sub(/\r$/, "") }
        $1 ~ /^(certificate-authority|client-certificate|client-key)-data:$/ { embedded[$1] = $2; count++ }
        $1 ~ /^(tls-server-name|proxy-url|token|tokenFile|exec|as):/ { needsKubectl = 1 }
        END {
            if (needsKubectl || count != 3) exit 1
            decode("certificate-authority-data:")
            decode("client-certificate-data:")
            decode("client-key-data:")
            exit (close(decoder) != 0)
        }' "$conf"
}
take_credentials() { [ $# != 3 ] || { authority=$1; client_certificate=$2; client_key=$3; }; }
client_key=
if command -v curl >/dev/null 2>&1 && decoded=$(decode_kubeconfig 2>/dev/null); then with_parts '|' "$decoded" take_credentials; fi

can_get_quickly() { [ -n "$client_key" ] && [ -z "$named" ]; }
quick_get() { can_get_quickly && with_input "$client_key" get_with_key "$@"; }
get_with_key() { with_input "$client_certificate" get_with_certificate "$@" 4<&0; }
get_with_certificate() {
    # The API server indents its JSON for a client that calls itself curl.
    with_input "$authority" exec curl -q --silent --show-error --fail --location --max-redirs 0 --globoff --user-agent rollbook \
        --max-time "$((limit * ${timeout_factor:-1}))" --capath /dev/null --cacert /dev/stdin --cert /dev/fd/3 --key /dev/fd/4 \
        "$server$1" 3<&0
}
# PATH: sets `raw_answer`. kubectl asks if curl cannot; after a timeout it would only wait as long again.
get_raw() {
    raw_answer=$(quick_get "$1" 2>/dev/null)
    case $? in
    0) ;;
    28) return 124 ;;
    *) raw_answer=$(K get --raw "$1") ;;
    esac
}
