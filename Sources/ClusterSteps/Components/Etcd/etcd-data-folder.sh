# Defines `find_etcd_data KUBERNETES FOLDER`, which sets `etcd_folder` to the data folder of the cluster's etcd; without one, to FOLDER.
# If etcd's settings cannot be read, it fails and sets FOLDER too. That guess is only good enough for measuring a disk.
#
# A library is included once in a script, so what etcd-access.sh needs is included outside the function.
# shellcheck disable=SC2034,SC2154 # the library sets `data`, and the including script reads `etcd_folder`
. Access/Kubernetes/manifest-flags.sh
. Basics/file-reading.sh
find_etcd_data() {
    etcd_folder=$2
    installed_folder=$(installed_etcd_data '' "$1") || return 1
    etcd_folder=${installed_folder:-$2}
}
installed_etcd_data() {
. Components/Etcd/etcd-access.sh
    printf '%s' "$data"
}
