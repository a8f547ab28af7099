# shellcheck shell=sh
# Stands in for an installer's upgrade of one node. $1 is the folder with the new binaries, $2 their version.
install -m 0755 "$1/kubeadm" /usr/local/bin/kubeadm
if [ "$(hostname)" = master1 ]; then
    kubeadm upgrade apply "v$2" --yes --ignore-preflight-errors=SystemVerification --skip-phases=addon
else
    kubeadm upgrade node --ignore-preflight-errors=SystemVerification --skip-phases=addon
fi
install -m 0755 -t /usr/local/bin "$1/kubelet" "$1/kubectl"
systemctl restart kubelet
rm -r "$1"
