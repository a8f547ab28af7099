# Has kubeadm issue a master's certificates, each with a new key.
#
#   set_up_issuing TEXT        comes first, with kubeadm's configuration
#   renew_leaf NAME [FOLDER]   with the subject and the names that it has
#   create_leaf NAME           with those that kubeadm gives it
#
# FOLDER has the CA that signs. Both end the script when they fail.
# Reads: apart kubernetes pki rotation
# Sets: configuration
. Components/Certificates/leaf-writing.sh
. Components/Certificates/kubeadm-apart.sh

set_up_issuing() {
    configuration=$1
    make_apart
}

# Until a rotation's phase `serve`, clients of the API server may trust only the old CA.
signing_folder() {
    case $1:$(cat "$rotation/phase" 2>/dev/null) in
    apiserver:accept | apiserver:issue)
        openssl x509 -in "$rotation/old/ca.crt" -noout -checkend 0 >/dev/null && echo "$rotation/old" && return 0
        ;;
    esac
    echo "$pki"
}
apart_file() {
    local file
    file=$(leaf_file "$1") && echo "$apart/pki${file#"$pki"}"
}
store_issued() {
    local issued key
    issued=$(cat "$(apart_file "$1")") && key=$(cat "$(apart_file "$1" | sed 's/crt$/key/')") || exit 1
    # kubeadm exits with 0 even if it issued nothing.
    fits "$issued" "$key" || fail "kubeadm did not issue $1"
    store_leaf "$1" "$issued" "$key"
}

# kubeadm renews kubeconfigs only in /etc/kubernetes, and drops all but one of their CAs; so it makes new ones.
issue_kubeconfig() {
    ! is_hand_made "$kubernetes/$1" || return 0
    kubeadm_apart "$configuration" init phase kubeconfig "${1%.conf}" --kubeconfig-dir "$apart" >/dev/null
    if is_complete "$kubernetes/$1"; then
        store_leaf "$1" "$(embedded "$apart/$1" client-certificate)" "$(embedded "$apart/$1" client-key)"
    else
        embed "$apart/$1" certificate-authority "$(cat "$pki/ca.crt")" || exit 1
        with_own_copy replace "$kubernetes/$1" <"$apart/$1"
    fi
}
create_leaf() {
    sign_apart_with "$(leaf_authority "$1")" "$(signing_folder "$1")"
    case $1 in *.conf) issue_kubeconfig "$1" && return 0 ;; esac
    kubeadm_apart "$configuration" init phase certs "$1" >/dev/null
    store_issued "$1"
}
renew_leaf() {
    sign_apart_with "$(leaf_authority "$1")" "${2:-$(signing_folder "$1")}"
    case $1 in *.conf) issue_kubeconfig "$1" && return 0 ;; esac
    cp "$(leaf_file "$1")" "$(apart_file "$1")" || exit 1
    kubeadm_apart "$configuration" certs renew "$1" >/dev/null
    store_issued "$1"
}
