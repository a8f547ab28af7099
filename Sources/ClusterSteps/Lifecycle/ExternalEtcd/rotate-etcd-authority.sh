# Changes the files of an external etcd's member for a phase of a rotation. $1 kubeadm's configuration, $2 the phase.
#
# Each phase can be repeated after an interruption at any point.
# shellcheck disable=SC2154 # the library sets `old` and `new`
. Components/Certificates/authority-pairs.sh
case $1 in
create)
    keep_old etcd/ca
    make_new etcd/ca
    ;;
accept) trust etcd/ca "$old/etcd/ca.crt" "$new/etcd/ca.crt" ;;
issue)
    replace "$pki/etcd/ca.key" <"$new/etcd/ca.key" || exit 1
    trust etcd/ca "$new/etcd/ca.crt" "$old/etcd/ca.crt"
    for leaf in etcd-server etcd-peer etcd-healthcheck-client; do renew_leaf "$leaf"; done
    ;;
drop) trust etcd/ca "$new/etcd/ca.crt" ;;
esac
