# Defines `find_etcd_data KUBERNETES FOLDER`, which sets `etcd_folder` to the data folder of the cluster's etcd; without one, to FOLDER.
#
# A library is included once in a script, so what etcd-access.sh needs is included outside the function.
# shellcheck disable=SC2154 # the library sets `data`
. Access/Kubernetes/manifest-flags.sh
. Basics/file-reading.sh
find_etcd_data() {
    etcd_folder=$(installed_etcd_data '' "$1" 2>/dev/null)
    etcd_folder=${etcd_folder:-$2}
}
installed_etcd_data() {
. Components/Etcd/etcd-access.sh
    printf '%s' "$data"
}
