# Changes the files of an external etcd's member for a phase of a rotation. $1 the phase.
#
# Each phase can be repeated after an interruption at any point.
. Components/Certificates/authority-pairs.sh
set_up_certificates "$1" "$2"
read_kubelet
set_up_issuing "$3"
shift 3
case $1 in
create)
    keep_old etcd/ca
    make_new etcd/ca
    ;;
accept) trust etcd/ca "$rotation/old/etcd/ca.crt" "$rotation/new/etcd/ca.crt" ;;
issue)
    replace "$pki/etcd/ca.key" <"$rotation/new/etcd/ca.key" || exit 1
    trust etcd/ca "$rotation/new/etcd/ca.crt" "$rotation/old/etcd/ca.crt"
    for leaf in etcd-server etcd-peer etcd-healthcheck-client; do renew_leaf "$leaf"; done
    ;;
drop) trust etcd/ca "$rotation/new/etcd/ca.crt" ;;
esac
