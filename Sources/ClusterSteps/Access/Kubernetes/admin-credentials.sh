# Defines `print_admin_credentials FOLDER`, which prints the CA, the certificate and the key of admin.conf, each with `|` behind it.
#
# It prints nothing unless the file is as kubeadm writes it: one cluster, one user, and embedded certificates.
# It fails if a value is damaged, and the caller must then discard what it has printed.
. Basics/lines.sh

print_admin_credentials() {
    local encoded
    encoded=$(awk '
        { sub(/\r$/, "") }
        $1 ~ /^(certificate-authority|client-certificate|client-key)-data:$/ { embedded[$1] = $2; count++ }
        $1 ~ /^(tls-server-name|proxy-url|token|tokenFile|exec|as):/ { needsKubectl = 1 }
        END {
            if (needsKubectl || count != 3) exit
            print embedded["certificate-authority-data:"]
            print embedded["client-certificate-data:"]
            print embedded["client-key-data:"]
        }' "$1/admin.conf")
    with_lines "$encoded" print_decoded
}
print_decoded() {
    local text
    for text; do
        with_input "$text" base64 -d || return
        printf '|'
    done
}
