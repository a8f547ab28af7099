# Defines `check_signed NAME CERTIFICATE…`, which prints the names of those that are not in use yet.
#
# It ends the script at the first certificate that the master could not work with.
. Certificates/leaves.sh
# Signers may add to a subject, and order it as they like. Kubernetes reads only these parts.
identity_in() { printf '%s\n' "$1" | tr /+ '\n' | grep -E '^(CN|O)=' | sort; }
# NAME CERTIFICATE server|client
check_purpose() {
    authority=$(leaf_authority "$1")
    said=$(verify "$2" "$pki/$authority.crt" -purpose "ssl$3") && return 0
    reason=$(printf '%s\n' "$said" | sed -n 's/.*lookup: *//p' | head -n 1)
    fail "$1.crt is not a valid $3 certificate of $authority: $reason"
}
# NAME CERTIFICATE
check_one() {
    is_used "$1" || fail "$1.crt is not used on this master"
    x509 "$2" -noout || fail "$1.crt is not a certificate in PEM form"
    fits "$2" "$(leaf_key "$1")" || fail "$1.crt does not fit the key on this master"
    found=$(subject_of "$2")
    wanted=$(leaf_subject "$1")
    [ "$(identity_in "$found")" = "$(identity_in "$wanted")" ] || fail "$1.crt has the subject $found, not $wanted"
    found=$(names_of "$2")
    lacking=$(names_of "$(leaf_certificate "$1")" | grep . | grep -vxF -- "$found" | head -n 1)
    [ -z "$lacking" ] || fail "$1.crt lacks the name $lacking"
    case $(leaf_usage "$1") in *serverAuth*) check_purpose "$1" "$2" server ;; esac
    case $(leaf_usage "$1") in *clientAuth*) check_purpose "$1" "$2" client ;; esac
}
check_signed() {
    while [ $# -gt 0 ]; do
        check_one "$1" "$2"
        if [ "$2" != "$(leaf_certificate "$1")" ] || [ -e /var/lib/rollbook-host/certificates/unfinished ]; then
            echo "$1"
        fi
        shift 2
    done
}
