# $1 the learner, in hex. It has ten minutes to catch up.
. Components/Etcd/member-change.sh
set_up_etcdctl "$1"
shift

change_members 600 member promote "$1" || exit 1
print_members
