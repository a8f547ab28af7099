# On a node, master3 last: the cluster is as `kubeadm init` without an endpoint leaves it.
cd /etc/kubernetes; export KUBECONFIG=admin.conf
own=$(awk '$2 == "master3" { print $1 }' /etc/hosts)
sed -i "s|server: .*|server: https://$own:6443|" ./*.conf; systemctl restart kubelet
[ -e admin.conf ] || exit 0
kubectl -n kube-system get configmap kubeadm-config -o yaml | grep -v controlPlaneEndpoint | kubectl replace -f -
kubectl -n kube-public get configmap cluster-info -o yaml | sed "s|server: .*|server: https://$own:6443|" | kubectl replace -f -
rm pki/apiserver.crt pki/apiserver.key
kubeadm init phase certs apiserver --apiserver-advertise-address "$own" --kubernetes-version "$(kubeadm version -o short)"
