# Read-only: files of a node with a certificate of the old CA. At this point the new one is the first in ca.crt.
. Components/Certificates/x509.sh
. Components/Certificates/kubeconfig.sh
set_up_certificates "$1" "$2"
new=$(openssl x509 -in "$pki/ca.crt" -noout -subject_hash)
signature=$(openssl x509 -in "$pki/ca.crt" | tail -n 3 | head -n 1)
# KIND FILE CERTIFICATE: a certificate of another cluster does not count.
check() {
    verify "$3" "$pki/ca.crt" >/dev/null || return 0
    [ "$(x509 "$3" -noout -issuer_hash)" = "$new" ] || printf 'behind\t%s\t%s\n' "$1" "$2"
}
for file in /root/.kube/config /home/*/.kube/config; do
    check kubeconfigs "$file" "$(embedded "$file" client-certificate)"
done
for file in "$kubernetes"/*.conf; do
    is_hand_made "$file" || continue
    trusted=$(sed -n 's/^ *certificate-authority-data: *//p' "$file" | while read -r data; do echo "$data" | base64 -d; done)
    case $trusted in *"$signature"* | '') ;; *) printf 'behind\tkubeconfigs\t%s\n' "$file" ;; esac
    named=$(field_of "$file" client-certificate)
    check kubeconfigs "$file" "$(embedded "$file" client-certificate; [ -z "$named" ] || openssl x509 -in "$named")"
done
file=/var/lib/kubelet/pki/kubelet-server-current.pem
check "the kubelet's serving certificate" "$file" "$(openssl x509 -in "$file" 2>/dev/null)"
echo end
