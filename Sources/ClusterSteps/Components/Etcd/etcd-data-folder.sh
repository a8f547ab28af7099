# Defines `find_etcd_data KUBERNETES FOLDER`, which sets `etcd_folder` to the data folder of the cluster's etcd; without one, to FOLDER.
# If etcd's settings cannot be read, it fails and sets FOLDER too. That guess is only good enough for measuring a disk.
# Reads: etcd_data
# Sets: etcd_folder
. Components/Etcd/installed-etcd.sh
find_etcd_data() {
    local installed
    etcd_folder=$2
    installed=$(find_etcd_installation "$1"; printf '%s' "$etcd_data") || return 1
    etcd_folder=${installed:-$2}
}
