# Stops etcd, and keeps the kubelet or systemd from starting it again. $1 kubeadm's folder.
. Components/Etcd/etcd-parking.sh
find_etcd_installation "$1"
park_etcd
