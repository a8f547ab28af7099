# Defines `kube_vip_processes VIP`, which prints the ids of those that carry this VIP for the API, `has_address ADDRESS` and
# `resolved NAME`. It sets nothing.
#
# Another kube-vip on the host may announce only the addresses of Services, or the VIP of another cluster.
kube_vip_processes() {
    local process given
    for process in $(pgrep -x kube-vip); do
        setting_of_process "$process" cp_enable | grep -Eqix '1|t|true' || continue
        given=$(setting_of_process "$process" address || setting_of_process "$process" vip_address)
        given=${given%%[, ]*}
        if [ "$(resolved "${given:--}")" = "$1" ]; then echo "$process"; fi
    done 2>/dev/null
}
# PROCESS NAME: fails if its environment has no value for that name.
setting_of_process() { tr '\0' '\n' <"/proc/$1/environ" | sed -n "s/^$2=//p" | grep .; }
# kube-vip's setting may be a DNS name. One that is not found is printed as it is.
resolved() { timeout 3 getent ahosts "$1" 2>/dev/null | awk '{ print $1; exit }' | grep . || echo "$1"; }
has_address() { ip -o addr show to "$1" 2>/dev/null | grep -q .; }
