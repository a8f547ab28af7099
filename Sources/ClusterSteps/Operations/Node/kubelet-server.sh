# Read-only: the fact `kubelet.server`, parsed by KubeletServer. $1 kubeadm's folder.
echo '[server]'
sed -n 's/^ *server: *//p' "$1/kubelet.conf" | tr -d "\"'" || exit 1
echo '[end]'
