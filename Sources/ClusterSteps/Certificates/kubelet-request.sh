# Makes the kubelet's next key, and prints a request for it.
. Certificates/x509.sh
new_key | replace "$kubelet_pem.key" && request "$(cat "$kubelet_pem.key")" /CN=kubelet
