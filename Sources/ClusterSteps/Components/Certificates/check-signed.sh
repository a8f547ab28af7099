# Defines `check_signed NAME CERTIFICATE…`, which prints the names of those that are not in use yet.
#
# It ends the script at the first certificate that the node could not work with.
# Reads: apart kubelet_outdated pki
. Components/Certificates/leaves.sh
. Components/Certificates/kubeadm-apart.sh
# Signers may add parts to a subject, and reorder it. Kubernetes reads only these parts.
identity_in() { printf '%s\n' "$1" | tr /+ '\n' | grep -E '^(CN|O)=' | sort; }
# NAME CERTIFICATE server|client
check_purpose() {
    local authority said reason
    authority=$(leaf_authority "$1")
    said=$(verify "$2" "$pki/$authority.crt" -purpose "ssl$3") && return 0
    reason=$(printf '%s\n' "$said" | sed -n 's/.*lookup: *//p' | head -n 1)
    fail "$1.crt is not a valid $3 certificate of $authority: $reason"
}
# NAME CERTIFICATE: Go, and so all of Kubernetes, accepts less than openssl: no SHA-1, for example. kubeadm is written in
# Go, and checks an existing apiserver.crt against the first CA of ca.crt, if there is a ca.key.
check_with_go() {
    local version format configuration bundle place said
    command -v kubeadm >/dev/null || return 0 # the plan says so
    version=$(kubeadm version -o short) || fail "kubeadm cannot be run to check $1.crt"
    format=$(kubeadm_format) || fail "kubeadm does not print the format of its configuration, so it cannot check $1.crt"
    configuration=$(printf '%s\n' "apiVersion: $format" 'kind: InitConfiguration' \
        'localAPIEndpoint: { advertiseAddress: 192.0.2.1 }' 'nodeRegistration: { name: node, criSocket: "unix:///run/none.sock" }' \
        --- "apiVersion: $format" 'kind: ClusterConfiguration' "kubernetesVersion: $version")
    bundle=$pki/$(leaf_authority "$1").crt
    for place in $(seq "$(grep -c 'BEGIN CERTIFICATE' "$bundle")"); do
        clear_apart
        : >"$apart/pki/ca.key"
        awk -v place="$place" '/BEGIN CERTIFICATE/ { count++ } count == place' "$bundle" >"$apart/pki/ca.crt"
        printf '%s\n' "$2" >"$apart/pki/apiserver.crt"
        said=$(kubeadm_apart "$configuration" init phase certs apiserver 2>&1) && return 0
    done
    # If kubeadm cannot read a certificate, it tries to issue a new one.
    case $said in *ca.key*) said='it is malformed' ;; esac
    fail "Kubernetes would not accept $1.crt: ${said#*x509: }"
}
# NAME CERTIFICATE
check_one() {
    local found wanted lacking
    is_used "$1" || fail "$1.crt is not among the certificates that Rollbook installs on this host"
    x509 "$2" -noout || fail "$1.crt is not a certificate in PEM form"
    fits "$2" "$(leaf_key "$1")" || fail "$1.crt does not fit the key on this host"
    found=$(subject_of "$2")
    wanted=$(subject_of "$(leaf_certificate "$1")")
    [ -n "$wanted" ] || fail "$(leaf_file "$1") cannot be read, so $1.crt cannot be compared with it"
    [ "$(identity_in "$found")" = "$(identity_in "$wanted")" ] || fail "$1.crt has the subject $found, not $wanted"
    found=$(names_of "$2")
    lacking=$(names_of "$(leaf_certificate "$1")" | grep . | grep -vxF -- "$found" | head -n 1)
    [ -z "$lacking" ] || fail "$1.crt lacks the name $lacking"
    case $(leaf_usage "$1") in *serverAuth*) check_purpose "$1" "$2" server ;; esac
    case $(leaf_usage "$1") in *clientAuth*) check_purpose "$1" "$2" client ;; esac
    check_with_go "$1" "$2"
}
check_signed() {
    local unfinished
    while [ $# -gt 0 ]; do
        check_one "$1" "$2"
        unfinished=/var/lib/rollbook-host/certificates/unfinished
        [ "$1" != kubelet ] || unfinished=$kubelet_outdated
        if [ "$2" != "$(leaf_certificate "$1")" ] || [ -e "$unfinished" ]; then echo "$1"; fi
        shift 2
    done
}
