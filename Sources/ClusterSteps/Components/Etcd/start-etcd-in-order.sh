# Waits for this member's turn, then starts it. $1 kubeadm's folder, then the peer URLs of the members before it.
. Components/Etcd/etcd-parking.sh
. Components/Etcd/start-etcd-order.sh
find_etcd_installation "$1"
shift
await_earlier_members "$@"
start_etcd voter
