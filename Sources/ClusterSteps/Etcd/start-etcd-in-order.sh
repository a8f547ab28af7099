# Waits for this member's turn, then starts it.
. Etcd/start-etcd-order.sh
. Etcd/start-etcd.sh
