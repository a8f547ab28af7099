# Defines `quick_get PATH`, which prints what the API server answers, for a fifth of the processor time that kubectl takes.
# It replaces its subshell.
#
# The function supports only a kubeconfig as kubeadm writes it: one cluster, one user, and embedded certificates. It fails for any other,
# and leaves it to kubectl to explain a failed request. Exit code 28 means a timeout.
# The key reaches curl through a pipe: it is in no file and on no command line.
# shellcheck disable=SC2034 # sets `raw_answer` for the including script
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
# BASE64: adds it to `encoded`, and `|||` behind it. Line feeds take the place of its padding, at which a decoder may stop.
add_encoded() {
    case $1 in *==) set -- "${1%==}oK" ;; *=) set -- "${1%=}K" ;; esac
    encoded=$encoded${1}fHx8
}
decode_kubeconfig() {
    encoded=
    for content in "$authority" "$client_certificate" "$client_key"; do add_encoded "$content"; done
    decoded=$(with_input "$encoded" exec base64 -d 2>/dev/null) || return 1
    authority=${decoded%%'|||'*}
    decoded=${decoded#*'|||'}
    client_certificate=${decoded%%'|||'*}
    decoded=${decoded#*'|||'}
    client_key=${decoded%%'|||'*}
}
command -v curl >/dev/null 2>&1 && [ -r "$conf" ] && read_kubeconfig && decode_kubeconfig || client_key=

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
