# Where a member's data is: etcd's manifest says it, and only without one the inventory.
#
# Defines `etcd_data KUBERNETES FOLDER`, which prints what the manifest in kubeadm's folder names, also while Rollbook has parked it;
# else `FOLDER`.
etcd_data() {
    named=$(sed -n "s/^ *- *[\"']*--data-dir=\([^\"' ]*\).*/\1/p" \
        "$1/manifests/etcd.yaml" "/var/lib/rollbook-host/parked/etcd.yaml" 2>/dev/null | head -n 1)
    printf '%s' "${named:-$2}"
}
