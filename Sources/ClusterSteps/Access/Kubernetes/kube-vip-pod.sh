# Read-only: sets `kube_vip` to the manifest of the static pod that holds the API's VIP, or to nothing.
#
# Defines `kube_vip_setting NAME DEFAULT`. A kube-vip without `cp_enable` announces only Services.
# shellcheck disable=SC2154 # the including script sets `kubernetes`
. Basics/lines.sh
kube_vip_setting() { sed -n "/name: *$1\$/{n;s/^ *value: *//p;}" "$kube_vip" | tr -d "\"'" | grep . || echo "$2"; }
# MANIFEST…
find_kube_vip() {
    for kube_vip; do
        [ "$(kube_vip_setting cp_enable false)" != true ] || return 0
    done
    kube_vip=
}
with_lines "$(grep -ls 'image:.*kube-vip' "$kubernetes"/manifests/*)" find_kube_vip
