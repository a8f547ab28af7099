# Which processes of a master are its own control plane's.
#
# The kernel keeps 15 characters of a name, and `kube-controller` is also how Calico's `kube-controllers` begins. A static pod of the
# control plane uses its host's network; the API server of another cluster that runs in pods here (vcluster, Kamaji) does not.
#
# Defines `is_component DIR`: whether the process of that /proc folder is a control plane component; `component` is set to its name. If not,
# `is_etcd_of DATA DIR` checks whether it is the etcd with that data directory, and not an application's etcd.
# Sets: component
is_component() {
    { read -r component <"$1/comm"; } 2>/dev/null || return 1
    case $component in kube-apiserver | kube-scheduler | kube-controller) ;; *) return 1 ;; esac
    [ ! -e "$1/ns/net" ] || [ "$1/ns/net" -ef /proc/self/ns/net ] || return 1
    [ "$component" = kube-controller ] || return 0
    component=kube-controller-manager
    grep -Eqsz "(^|/)$component\$" "$1/cmdline"
}
is_etcd_of() {
    [ "$component" = etcd ] && grep -qsxzF -- "--data-dir=${1:-/}" "$2/cmdline"
}
