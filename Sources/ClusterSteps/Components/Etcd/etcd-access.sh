# Finds the cluster's etcd on a host, as etcd-search.sh describes: the start of etcd's facts and steps.
#
# $1 is the PKI folder of the inventory.
#
# Defines `flag NAME`, `E ARGS…` (etcdctl on the local endpoint; `LIMIT` is its command timeout), and the variables
# `pid name data url ca cert key via cid`. Ends with code 44 when the cluster's etcd does not run, 45 when there is no etcdctl.
#
# What cannot be read ends the script with code 9, and `running` then says yes: nothing is ever done to data whose etcd may run.
#
# With an empty $1, $2 is the folder of kubernetes, and it only looks at what is installed: see `EtcdInstallation`.
. Components/Etcd/etcd-search.sh
find_installation
[ -z "$pki" ] || find_client
