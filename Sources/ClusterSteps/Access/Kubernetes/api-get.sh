# A GET from the API server. Exit code 124 means a timeout.
#
#   set_up_api FOLDER ADDRESS PORT SECONDS    comes first, in place of `set_up_kubectl`
#   get_raw PATH                              sets `api_answer`
#   api_get READER PATH [ARGUMENT…]           runs `READER CLIENT PATH [ARGUMENT…]`, where `CLIENT PATH` prints the answer
#
# curl takes a fifth of kubectl's processor time, but a host can lack it, or an admin.conf as kubeadm writes it.
# Only kubectl explains a failure, so it also repeats a request for which READER has failed with curl.
# The key reaches curl through a pipe: it is in no file and on no command line.
# Reads: api_url found_credentials kubectl_timeout timeout_factor tls_name
# Sets: api_answer api_ca api_certificate api_key has_curl_credentials
. Access/Kubernetes/admin-credentials.sh
. Access/Kubernetes/kubectl.sh

set_up_api() {
    local credentials
    set_up_kubectl "$1" "$2" "$3" "$4"
    has_curl_credentials=no
    command -v curl >/dev/null 2>&1 || return 0
    credentials=${found_credentials:-$(print_admin_credentials "$1" 2>/dev/null)} || return 0
    with_parts '|' "$credentials" take_credentials
}
# CA CERTIFICATE KEY
take_credentials() {
    [ $# = 3 ] || return 0
    api_ca=$1
    api_certificate=$2
    api_key=$3
    has_curl_credentials=yes
}

get_with_kubectl() { run_kubectl get --raw "$1"; }
get_with_curl() {
    with_input "$api_key" curl_with_key "$1" 2>/dev/null
    case $? in
    0) return 0 ;;
    28) return 124 ;;
    *) return 1 ;;
    esac
}
curl_with_key() { with_input "$api_certificate" curl_with_certificate "$1" 4<&0; }
curl_with_certificate() {
    # The API server indents its JSON for a client that calls itself curl.
    with_input "$api_ca" curl -q --silent --fail --location --max-redirs 0 --globoff --user-agent rollbook \
        --max-time "$((kubectl_timeout * ${timeout_factor:-1}))" --capath /dev/null --cacert /dev/stdin --cert /dev/fd/3 --key /dev/fd/4 \
        "$api_url$1" 3<&0
}

api_get() {
    local reader
    reader=$1
    shift
    if [ "$has_curl_credentials" = yes ] && [ -z "$tls_name" ]; then
        "$reader" get_with_curl "$@"
        # After a timeout, kubectl would only wait as long again.
        case $? in
        0) return 0 ;;
        124) return 124 ;;
        esac
    fi
    "$reader" get_with_kubectl "$@"
}
keep_answer() { api_answer=$("$@"); }
get_raw() { api_get keep_answer "$1"; }
