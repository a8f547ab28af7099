# Defines `get PATH`, which leaves the answer or what is wrong in `said`, and `ask WHAT PATH [KEY]`, which prints a line of it for
# `APIAnswer`: the text of the last KEY in a good answer.
#
# If a health check fails, kubectl prints the long list of all checks; only the failed checks are kept.
. Access/Kubernetes/quick-request.sh

command -v kubectl >/dev/null 2>&1 || exit 127
[ -r "$conf" ] || { echo "there is no $conf" >&2; exit 1; }
trusts_another_ca() {
    trusted=$(sed -n 's/^ *certificate-authority-data: *//p' "$conf" | base64 -d 2>/dev/null)
    [ -n "$trusted" ] && [ -r "$kubernetes/pki/ca.crt" ] && [ "$trusted" != "$(cat "$kubernetes/pki/ca.crt")" ]
}
get() {
    can_get_quickly && said=$(quick_get "$1" 2>/dev/null)
    case $? in
    0) return 0 ;;
    28) said='(Timeout)'; return 1 ;;
    esac
    said=$(K get --raw "$1" 2>&1); code=$?
    [ "$code" != 0 ] || return 0
    failing=$(printf '%s\n' "$said" | grep -o '\[-\][^ ]*' | tr '\n' ' ')
    said=${failing:-$(printf '%s\n' "$said" | tail -n 1 | tr '\t' ' ')}
    [ "$code" != 124 ] || said='(Timeout)'
    case $said in *'signed by unknown authority'*)
        ! trusts_another_ca || said="error loading config: the CA in $conf is not $kubernetes/pki/ca.crt" ;;
    esac
    return 1
}
ask() {
    get "$2" || { printf '%s\tno\t%s\n' "$1" "$said"; return; }
    text=
    case ${3:+$said} in *"\"${3-}\":"*)
        text=${said##*"\"$3\":"}
        text=${text#*\"} ;;
    esac
    printf '%s\tok\t%s\n' "$1" "${text%%\"*}"
}
