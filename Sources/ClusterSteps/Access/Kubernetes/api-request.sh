# Asks an API server a question, and says what is wrong if it does not answer.
#
#   require_kubectl                   follows `set_up_api`, and ends the script if the host cannot ask
#   get_or_explain PATH               sets `api_answer` to the answer, or fails and sets it to what is wrong
#   print_api_answer WHAT PATH [KEY]  prints a line for `APIAnswer`, with the text of the last KEY in a good answer
# Reads: api_kubeconfig kubernetes
# Sets: api_answer
. Access/Kubernetes/api-get.sh
. Basics/shell-basics.sh

require_kubectl() {
    command -v kubectl >/dev/null 2>&1 || exit 127
    [ -r "$api_kubeconfig" ] || fail "there is no $api_kubeconfig"
}
trusts_another_ca() {
    local trusted
    trusted=$(sed -n 's/^ *certificate-authority-data: *//p' "$api_kubeconfig" | base64 -d 2>/dev/null)
    [ -n "$trusted" ] && [ -r "$kubernetes/pki/ca.crt" ] && [ "$trusted" != "$(cat "$kubernetes/pki/ca.crt")" ]
}
keep_answer_or_error() { api_answer=$("$@" 2>&1); }
get_or_explain() {
    local failing
    api_get keep_answer_or_error "$1"
    case $? in
    0) return 0 ;;
    124) api_answer='(Timeout)'; return 1 ;;
    esac
    # If a health check fails, kubectl prints the long list of all checks.
    failing=$(printf '%s\n' "$api_answer" | grep -o '\[-\][^ ]*' | tr '\n' ' ')
    api_answer=${failing:-$(printf '%s\n' "$api_answer" | tail -n 1 | tr '\t' ' ')}
    case $api_answer in *'signed by unknown authority'*)
        ! trusts_another_ca || api_answer="error loading config: the CA in $api_kubeconfig is not $kubernetes/pki/ca.crt" ;;
    esac
    return 1
}
print_api_answer() {
    local text
    get_or_explain "$2" || { printf '%s\tno\t%s\n' "$1" "$api_answer"; return; }
    text=
    case ${3:+$api_answer} in *"\"${3-}\":"*)
        text=${api_answer##*"\"$3\":"}
        text=${text#*\"} ;;
    esac
    printf '%s\tok\t%s\n' "$1" "${text%%\"*}"
}
