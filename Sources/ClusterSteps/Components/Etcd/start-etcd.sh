# Starts etcd: puts its parked manifest back, or starts its unit. $1 kubeadm's folder.
. Components/Etcd/etcd-parking.sh
find_etcd_installation "$1"
start_etcd voter
