# Read-only: files of a node with a certificate of the old authority. At this point the new one is the first in ca.crt.
. Certificates/x509.sh
new=$(openssl x509 -in "$pki/ca.crt" -noout -subject_hash)
# KIND FILE CERTIFICATE: one of another cluster does not count.
check() {
    verify "$3" "$pki/ca.crt" >/dev/null || return 0
    [ "$(x509 "$3" -noout -issuer_hash)" = "$new" ] || printf 'behind\t%s\t%s\n' "$1" "$2"
}
for file in /root/.kube/config /home/*/.kube/config; do
    check kubeconfigs "$file" "$(embedded "$file" client-certificate)"
done
file=/var/lib/kubelet/pki/kubelet-server-current.pem
check "the kubelet's serving certificate" "$file" "$(openssl x509 -in "$file" 2>/dev/null)"
echo end
