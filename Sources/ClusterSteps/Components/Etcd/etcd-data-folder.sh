# Defines `etcd_data KUBERNETES FOLDER`, which prints where the cluster's etcd keeps its data on this host; without one, `FOLDER`.
#
# A library is included once in a script, so what etcd-access.sh needs is included outside the function.
# shellcheck disable=SC2154 # the library sets `data`
. Access/Kubernetes/manifest-flags.sh
etcd_data() {
    named=$(installed_etcd_data '' "$1" 2>/dev/null)
    printf '%s' "${named:-$2}"
}
installed_etcd_data() {
. Components/Etcd/etcd-access.sh
    printf '%s' "$data"
}
