# The functions of etcd-access.sh for an etcd that need not run. Takes $1, kubeadm's folder, off the arguments.
set -- '' "$@"
. Components/Etcd/etcd-access.sh
