# Makes etcd store its members again, unchanged. The arguments are pairs: a voter's id in hex, and its peer URLs.
. Components/Etcd/member-change.sh
set_up_etcdctl "$1"
shift

while [ $# -gt 0 ]; do
    change_members 60 member update "$1" --peer-urls="$2" || exit 1
    shift 2
done
