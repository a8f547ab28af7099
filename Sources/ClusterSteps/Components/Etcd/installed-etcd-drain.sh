# Defines `drain_installed_etcd`, for a static pod or a unit. It follows `find_installation` of etcd-search.sh.
# shellcheck disable=SC2154 # `find_installation` sets `form`, `args` and `client`
. Access/Kubernetes/etcd-drain.sh
. Components/Etcd/etcd-program.sh

drain_installed_etcd() {
    case $form in
    static-pod) drain_etcd_pod ;;
    unit) drain_etcd "${client%%,*}" "$(version_of_unit)" ;;
    esac
}
