# Starts the kubelet of a rebuilt master, whose control plane is still parked. $1 is the folder of kubernetes, $2 the data of
# etcd's static pod, or empty.
# shellcheck disable=SC2174 # only the last folder is etcd's own
. Access/Kubernetes/stuck-kubelet.sh

mkdir -p -- "$1/manifests" || exit 1
[ -z "$2" ] || mkdir -p -m 0700 -- "$2" || exit 1
chmod 0700 /var/lib/rollbook-host/parked
! command -v restorecon >/dev/null || restorecon -R "$1" /var/lib/kubelet 2>/dev/null
systemctl daemon-reload && systemctl enable -q kubelet && restart_kubelet
