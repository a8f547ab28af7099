# The old and the new CAs of a rotation. `set_up_issuing` comes first.
#
# The first certificate of a bundle is always the one that matches the key beside it.
# Reads: apart configuration pki rotation
. Components/Certificates/kubeadm-issuing.sh

# AUTHORITY
keep_old() {
    replace "$rotation/old/$1.key" <"$pki/$1.key" || exit 1
    replace "$rotation/old/$1.crt" <"$pki/$1.crt" || exit 1
}
# AUTHORITY: creates the new CA, unless it was copied from the previous host.
make_new() {
    local name
    [ ! -e "$rotation/new/$1.crt" ] || return 0
    name=$(echo "$1" | tr / -)
    clear_apart
    kubeadm_apart "$configuration" init phase certs "$name" >/dev/null
    replace "$rotation/new/$1.key" <"$apart/pki/$1.key" || exit 1
    renamed "$apart/pki/$1" "kubernetes-$name-$(date -u +%Y%m%d%H%M)" | replace "$rotation/new/$1.crt" || exit 1
}
# PAIR NAME: prints that CA under another name. kubeadm always uses the same name. If two CAs share a name, clients
# that use OpenSSL try only the first, unless the CAs have key identifiers. CAs that are ten years old have none.
renamed() {
    local days
    days=$(validity_of "$(cat "$1.crt")" | awk '{ print int(($2 - $1 - 300 + 86399) / 86400) }')
    printf '%s\n' '[req]' distinguished_name=name x509_extensions=authority '[name]' '[authority]' \
        basicConstraints=critical,CA:TRUE subjectKeyIdentifier=hash \
        keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign >"$apart/openssl.cnf"
    openssl req -config "$apart/openssl.cnf" -new -x509 -key "$1.key" -subj "/CN=$2" -days "$days"
}
# AUTHORITY FILE…: from now on the host trusts these certificates, and no others.
trust() {
    local bundle
    bundle=$(shift && awk 1 "$@") || fail "the certificates of $1 in $rotation cannot be read"
    printf '%s\n' "$bundle" | replace "$pki/$1.crt" || exit 1
}
