# Defines `quick_get PATH`, which prints what the API server answers, for a fifth of the processor time that kubectl takes.
#
# The function supports only a kubeconfig as kubeadm writes it: one cluster, one user, and embedded certificates. It fails for any other,
# and leaves it to kubectl to explain a failed request. Exit code 28 means a timeout.
# The key reaches curl through a pipe: it is in no file and on no command line.
. Access/Kubernetes/kubectl.sh

# Sets `authority`, `client_certificate` and `client_key`, in base64. Fails unless the kubeconfig is a plain one.
read_kubeconfig() {
    authority=; client_certificate=; client_key=; embedded_count=0; is_plain=yes
    while read -r field content _ || [ -n "$field" ]; do
        case $field in
        certificate-authority-data:) authority=$content ;;
        client-certificate-data:) client_certificate=$content ;;
        client-key-data:) client_key=$content ;;
        tls-server-name:* | proxy-url:* | token:* | tokenFile:* | exec:* | as:*) is_plain=; continue ;;
        *) continue ;;
        esac
        embedded_count=$((embedded_count + 1))
    done <"$conf"
    [ -n "$is_plain" ] && [ "$embedded_count" = 3 ]
}
# TEXT COMMAND…: pipes the text into the command. In dash a here-document is a pipe that costs no process; in bash it may be a file.
with_input() {
    input_text=$1
    shift
    if [ -n "${BASH_VERSION-}" ]; then
        printf '%s\n' "$input_text" | "$@"
    else
        "$@" <<TEXT
$input_text
TEXT
    fi
}
if command -v curl >/dev/null 2>&1 && [ -r "$conf" ] && read_kubeconfig; then
    authority=$(with_input "$authority" exec base64 -d 2>/dev/null)
    client_certificate=$(with_input "$client_certificate" exec base64 -d 2>/dev/null)
    client_key=$(with_input "$client_key" exec base64 -d 2>/dev/null)
else
    client_key=
fi

quick_get() { [ -n "$client_key" ] && [ -z "$named" ] && with_input "$client_key" get_with_key "$1"; }
get_with_key() { with_input "$client_certificate" get_with_certificate "$1" 4<&0; }
get_with_certificate() {
    # The API server indents its JSON for a client that calls itself curl.
    with_input "$authority" curl -q --silent --fail --location --max-redirs 0 --globoff --max-time "$((limit * ${timeout_factor:-1}))" \
        --user-agent rollbook --capath /dev/null --cacert /dev/stdin --cert /dev/fd/3 --key /dev/fd/4 "$server$1" 3<&0
}
