# shellcheck shell=sh
# On a node: the CAs ended yesterday while all leaves are valid, and everything was restarted since. $1 is ca.key.
cd /etc/kubernetes || exit
expire() {
    openssl x509 -in "pki/$1.crt" -signkey "$2" -days -1 >/run/expired.crt
    cp /run/expired.crt "pki/$1.crt"
}
printf '%s\n' "$1" | expire ca /dev/stdin
for name in front-proxy-ca etcd/ca; do
    [ ! -e "pki/$name.key" ] || expire "$name" "pki/$name.key"
done
sed -i "s|certificate-authority-data: .*|certificate-authority-data: $(base64 -w 0 pki/ca.crt)|" ./*.conf
pkill -KILL -x 'etcd|kube-apiserver|kube-scheduler' || :
systemctl restart kubelet
