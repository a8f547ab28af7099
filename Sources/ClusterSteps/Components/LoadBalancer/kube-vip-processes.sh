# Defines `kube_vip_processes VIP`, which prints the ids of those that carry this VIP for the API.
#
# Another kube-vip on the host may announce only the addresses of Services, or the VIP of another cluster.
. Access/Kubernetes/kube-vip-pod.sh
. Basics/addresses.sh
kube_vip_processes() {
    local process given
    for process in $(pgrep -x kube-vip); do
        setting_of_process "$process" cp_enable | grep -Eqix '1|t|true' || continue
        given=$(setting_of_process "$process" address || setting_of_process "$process" vip_address)
        # It may be a DNS name, whose addresses come in any order.
        if addresses_of "$(first_address "${given:--}")" | grep -qxF -- "$1"; then echo "$process"; fi
    done 2>/dev/null
}
# PROCESS NAME: fails if its environment has no value for that name.
setting_of_process() { tr '\0' '\n' <"/proc/$1/environ" | sed -n "s/^$2=//p" | grep .; }
