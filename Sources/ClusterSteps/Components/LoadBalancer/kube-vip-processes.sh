# Defines `kube_vip_processes`, which prints the ids of those that carry the API's VIP, and `has_address ADDRESS`. It sets nothing.
#
# Another kube-vip may announce only the addresses of Services.
kube_vip_processes() {
    local process
    for process in $(pgrep -x kube-vip); do
        if tr '\0' '\n' <"/proc/$process/environ" | grep -Eqix 'cp_enable=(1|t|true)'; then echo "$process"; fi
    done 2>/dev/null
}
has_address() { ip -o addr show to "$1" 2>/dev/null | grep -q .; }
