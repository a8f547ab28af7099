# The old and the new CAs of a rotation. $1 is kubeadm's configuration, and is taken off the arguments.
#
# The first certificate of a bundle is always the one that matches the key beside it.
. Components/Certificates/kubeadm-issuing.sh
old=$rotation/old
new=$rotation/new

# AUTHORITY
keep_old() {
    replace "$old/$1.key" <"$pki/$1.key" || exit 1
    replace "$old/$1.crt" <"$pki/$1.crt" || exit 1
}
# AUTHORITY: creates the new CA, unless it was copied from the previous host.
make_new() {
    [ ! -e "$new/$1.crt" ] || return 0
    name=$(echo "$1" | tr / -)
    clear_apart
    kubeadm_apart "$configuration" init phase certs "$name" >/dev/null
    replace "$new/$1.key" <"$apart/pki/$1.key" || exit 1
    renamed "$apart/pki/$1" "kubernetes-$name-$(date -u +%Y%m%d%H%M)" | replace "$new/$1.crt" || exit 1
}
# PAIR NAME: prints that CA under another name. kubeadm always uses the same name. If two CAs share a name, clients
# that use OpenSSL try only the first, unless the CAs have key identifiers. CAs that are ten years old have none.
renamed() {
    days=$(validity_of "$(cat "$1.crt")" | awk '{ print int(($2 - $1 - 300 + 86399) / 86400) }')
    printf '%s\n' '[req]' distinguished_name=name x509_extensions=authority '[name]' '[authority]' \
        basicConstraints=critical,CA:TRUE subjectKeyIdentifier=hash \
        keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign >"$apart/openssl.cnf"
    openssl req -config "$apart/openssl.cnf" -new -x509 -key "$1.key" -subj "/CN=$2" -days "$days"
}
# AUTHORITY FILE…: from now on the host trusts these certificates, and no others.
trust() {
    bundle=$(shift && awk 1 "$@") || fail "the certificates of $1 in $rotation cannot be read"
    printf '%s\n' "$bundle" | replace "$pki/$1.crt" || exit 1
}
