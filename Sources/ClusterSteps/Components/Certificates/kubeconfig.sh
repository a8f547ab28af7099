# Reads and edits kubeconfigs as kubeadm and the kubelet write them: one cluster, one user, one field on a line.
. Basics/file-writing.sh
# KUBECONFIG FIELD
field_of() { sed -n "s/^ *$2: *//p" "$1" 2>/dev/null | head -n 1 | tr -d "\"'\r"; }
# KUBECONFIG FIELD: prints what is embedded.
embedded() { field_of "$1" "$2-data" | base64 -d 2>/dev/null; }
encoded() { printf '%s\n' "$1" | base64 -w 0; }

# Whether a kubeconfig has other clusters or users, or credentials of another kind. Such a file is never overwritten.
is_hand_made() {
    grep -Eqs '^[{]|^ *(token|tokenFile|exec|auth-provider):' "$1" && return 0
    has_several_entries "$1" && return 0
    [ "${1##*/}" != kubelet.conf ] && grep -qs '^ *client-certificate:' "$1"
}
has_several_entries() {
    local field count
    for field in server client-certificate-data; do
        count=$(grep -cs "^ *$field:" "$1")
        [ "${count:-0}" -le 1 ] || return 0
    done
    return 1
}
# A full disk or a power failure can truncate a file anywhere.
is_complete() {
    local field
    for field in server current-context 'client-certificate(-data)?' 'client-key(-data)?'; do
        grep -Eqs "^ *$field: *[^ ]" "$1" || return 1
    done
}

# KUBECONFIG FIELD TEXT [FIELD TEXT]…: replaces them in one write, so that no certificate is left without its key.
embed() (
    file=$1
    shift
    # sed gets its program through a pipe, because a text may be a key.
    edited=$(
        while [ $# -gt 0 ]; do
            printf 's|^\\( *%s-data:\\).*|\\1 %s|\n' "$1" "$(encoded "$2")"
            shift 2
        done | sed -f - "$file"
    ) || exit 1
    [ "$edited" = "$(cat "$file")" ] || printf '%s\n' "$edited" | replace "$file"
)
