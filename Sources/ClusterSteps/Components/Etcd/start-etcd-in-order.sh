# Waits for this member's turn, then starts it.
. Components/Etcd/start-etcd-order.sh
. Components/Etcd/start-etcd.sh
