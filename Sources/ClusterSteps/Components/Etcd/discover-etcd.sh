# Read-only: the discovery `found_etcd`, for known-etcd.sh. $1 is the PKI folder of the inventory.
#
# An earlier result holds while the same process runs, and its manifest or unit, its data and the client's certificate are the same files.
# Sets: stamp
# shellcheck disable=SC2086 # the line of /proc is split into words on purpose
. Components/Etcd/known-etcd.sh

# Sets `stamp`. A process id can be used again, but not with the same start time.
take_stamp() {
    local stat
    read -r stat <"/proc/$etcd_pid/stat" || return 1
    set -- ${stat##*) }
    [ $# -ge 20 ] && [ "$1" != Z ] || return 1
    stamp="${20} $(stat -L --printf '%d %i %z,' -- "$kubernetes/manifests/etcd.yaml" "$etcd_source" "$etcd_unit" "$etcd_data/member" "$etcd_certificate" "$etcd_key")" || :
}

find_kubernetes_folder "$1"
if recall_etcd && take_stamp; then
    pick "$found_etcd" stamp=
    [ "$picked" != "$stamp" ] || { printf '%s\n' "$found_etcd"; exit 0; }
fi
set_up_etcdctl "$1"
note_etcd_tuning
take_stamp || exit 1
print_etcd
printf 'stamp=%s\n' "$stamp"
