# Defines `drain_installed_etcd`, for a static pod or a unit. It follows `find_etcd_installation`.
# Reads: etcd_client_urls etcd_form
. Access/Kubernetes/etcd-drain.sh
. Components/Etcd/etcd-program.sh

drain_installed_etcd() {
    case $etcd_form in
    static-pod) drain_etcd_pod ;;
    unit) drain_etcd "${etcd_client_urls%%,*}" "$(version_of_unit)" ;;
    esac
}
