# Read-only: defines `find_kube_vip`, which sets `kube_vip` to the manifest of the static pod that holds the API's VIP, or to nothing.
#
# Then there are `kube_vip_setting NAME DEFAULT`, `kube_vip_has SWITCH` and `kube_vip_address`.
# Reads: kubernetes
# Sets: kube_vip
. Basics/lines.sh
kube_vip_setting() { tr -d "\"'\r" <"$kube_vip" | sed -n "/name: *$1 *\$/{n;s/ #.*//;s/ *\$//;s/^ *value: *//p;}" | grep . || echo "$2"; }
# Kubespray writes `True`.
kube_vip_has() {
    case $(kube_vip_setting "$1" false) in 1 | t | T | true | True | TRUE) return 0 ;; esac
    return 1
}
# LIST: a dual-stack VIP is a list, whose addresses move together.
first_address() { printf '%s\n' "${1%%[, ]*}"; }
kube_vip_address() { first_address "$(kube_vip_setting address "$(kube_vip_setting vip_address -)")"; }
# MANIFEST…: a kube-vip without `cp_enable` announces only Services.
choose_kube_vip() {
    for kube_vip; do
        ! kube_vip_has cp_enable || return 0
    done
    kube_vip=
}
find_kube_vip() { with_lines "$(grep -ls 'image:.*kube-vip' "$kubernetes"/manifests/*)" choose_kube_vip; }
