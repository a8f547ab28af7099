# Disarms every alarm of a restored etcd, whichever member it names.
. Components/Etcd/etcd-access.sh

E alarm disarm >/dev/null
