# shellcheck shell=sh
# The certificates of an external etcd that Rollbook has created ended yesterday, and etcd and the API server start with them.
# $1 is the key of etcd's authority.
cd /etc/kubernetes/pki || exit 1
printf '%s\n' "$1" >/run/etcd-ca.key
for name in etcd/server etcd/peer etcd/healthcheck-client apiserver-etcd-client; do
    [ -e "$name.crt" ] || continue
    openssl x509 -in "$name.crt" -x509toreq -copy_extensions copy -key "$name.key" |
        openssl x509 -req -copy_extensions copy -CA etcd/ca.crt -CAkey /run/etcd-ca.key -days -1 -out "$name.expired"
    mv "$name.expired" "$name.crt"
done
pkill -KILL -x 'etcd|kube-apiserver'
