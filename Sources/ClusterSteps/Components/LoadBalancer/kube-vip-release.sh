# $1 the VIP. The kubelet starts kube-vip again, as a standby.
. Basics/shell-basics.sh
is_released() { ! ip -o addr show to "$1" | grep -q .; }
# Another kube-vip may announce the addresses of Services.
for process in $(pgrep -x kube-vip); do
    if tr '\0' '\n' <"/proc/$process/environ" | grep -qx cp_enable=true; then kill "$process"; fi
done
within 20 is_released "$1" || fail "kube-vip does not release the VIP $1"
