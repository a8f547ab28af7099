# Read-only: prints a kubeconfig for the node $1 and the server $2, with the rights of a bootstrap token for one hour.
. Certificates/x509.sh
key=$(new_key)
cert=$(request "$key" "/O=system:bootstrappers:kubeadm:default-node-token/CN=$(printf %.64s "system:bootstrap:$1")" |
    sign_leaf ca clientAuth '' -enddate "$(date -u -d '1 hour' +%y%m%d%H%M%SZ)") || exit 1
data() { printf '%s\n' "$1" | base64 -w 0; }
authority=$(data "$(cat "$pki/ca.crt")")
printf '%s\n' 'apiVersion: v1' 'kind: Config' 'current-context: join' \
    'contexts: [{ name: join, context: { cluster: join, user: join } }]' \
    "clusters: [{ name: join, cluster: { server: 'https://$2', certificate-authority-data: $authority } }]" \
    "users: [{ name: join, user: { client-certificate-data: $(data "$cert"), client-key-data: $(data "$key") } }]"
