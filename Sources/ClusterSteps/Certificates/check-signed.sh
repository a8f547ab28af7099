# Defines `check_signed NAME CERTIFICATE…`, which prints the names of those that are not in use yet, and fails at the first wrong one.
. Certificates/leaves.sh
parts() { printf '%s\n' "$1" | tr /+ '\n' | grep -E '^(CN|O)=' | sort; }
check_signed() {
  while [ $# -gt 0 ]; do
    leaf "$1" || fail "$1.crt is not used on this master"
    x509 "$2" -noout || fail "$1.crt is not a certificate in PEM form"
    fits "$2" "$key" || fail "$1.crt does not fit the key on this master"
    keep_subject
    [ "$(parts "$(subject_of "$2")")" = "$(parts "$subject")" ] || fail "$1.crt has the subject $(subject_of "$2"), not $subject"
    for name in $(names_of "$cert"); do names_of "$2" | grep -qxF -- "$name" || fail "$1.crt lacks the name $name"; done
    for purpose in server client; do
      case $usage in *"$purpose"*) ;; *) continue ;; esac
      said=$(verify "$2" "$pki/$authority.crt" -purpose "ssl$purpose") ||
        fail "$1.crt is not a valid $purpose certificate of $authority: $(printf '%s\n' "$said" | sed -n 's/.*lookup: *//p' | head -n 1)"
    done
    if [ "$2" != "$cert" ] || [ -e /var/lib/rollbook-host/certificates/unfinished ]; then echo "$1"; fi
    shift 2
  done
}
