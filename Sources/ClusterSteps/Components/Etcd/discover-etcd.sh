# Read-only: the discovery `found_etcd`, for known-etcd.sh. $1 is the PKI folder of the inventory.
#
# An earlier result holds while the same process runs, and its manifest or unit, its data and the client's certificate are the same files.
# shellcheck disable=SC2034,SC2154 # it shares its variables with the libraries
# shellcheck disable=SC2086 # the line of /proc is split into words on purpose
. Components/Etcd/known-etcd.sh
. Components/Etcd/etcd-gateway.sh

# Sets `stamp`. A process id can be used again, but not with the same start time.
take_stamp() {
    read -r stat <"/proc/$pid/stat" || return 1
    set -- ${stat##*) }
    [ $# -ge 20 ] && [ "$1" != Z ] || return 1
    stamp="${20} $(stat -L --printf '%d %i %z,' -- "$kubernetes/manifests/etcd.yaml" "$source" "$unit" "$data/member" "$cert" "$key")" || :
}

# Steps rely on etcdctl, so the gateway answers in its place only if both have worked.
gateway_works() {
    [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ] || return 1
    case $(ask_gateway "$url/v3/maintenance/status") in *'"raftAppliedIndex":'*) ;; *) return 1 ;; esac
    LIMIT=${timeout_factor:-1}s
    E endpoint status >/dev/null
}

if recall_etcd && take_stamp; then
    pick "$found_etcd" stamp=
    [ "$picked" != "$stamp" ] || { printf '%s\n' "$found_etcd"; exit 0; }
fi
source=; unit=
find_installation
find_client
note_monitoring
take_stamp || exit 1
has_gateway=
! gateway_works || has_gateway=yes
print_etcd
printf 'stamp=%s\n' "$stamp"
