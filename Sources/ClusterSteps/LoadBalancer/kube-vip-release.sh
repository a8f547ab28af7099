# $1 the VIP. The kubelet starts kube-vip again, as a standby.
. General/shell-basics.sh
is_released() { ! ip -o addr show to "$1" | grep -q .; }
pkill -x kube-vip
within 20 is_released "$1" || fail "kube-vip does not release the VIP $1"
