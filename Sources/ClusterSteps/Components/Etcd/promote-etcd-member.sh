# $1 the learner, in hex. It has ten minutes to catch up.
. Components/Etcd/member-change.sh

PATIENCE=300; again member promote "$1" || exit 1
members
