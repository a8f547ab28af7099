# Starts etcd: puts its parked manifest back, or starts its unit.
. Components/Etcd/installed-etcd.sh
. Access/Kubernetes/end-back-off.sh
. Access/Kubernetes/stuck-kubelet.sh
. Access/Kubernetes/api-server-of-etcd.sh

has_started() {
    ! running || return 0
    end_blocking_api_server "$client"
    return 1
}
case $form in
static-pod)
    if [ "$source" = "$parked" ]; then
        unpark "$parked" "$kubernetes/manifests/etcd.yaml"
        source=$kubernetes/manifests/etcd.yaml
        within 5 has_started
    else
        rm -f -- "$parked"
        end_back_off "$source" has_started
    fi
    # Longer than the 34 s for which an API server can hold the kubelet.
    within 40 running || restart_kubelet ;;
unit)
    if [ -e "${parked%/*}/etcd.was-enabled" ]; then
        systemctl enable -q etcd && rm -f "${parked%/*}/etcd.was-enabled" || exit 1
    fi
    systemctl start --no-block etcd || exit 1 ;;
*) echo 'there is neither a manifest nor a unit of etcd' >&2; exit 1 ;;
esac
within 70 running || fail 'etcd was not started within its time: see journalctl -u kubelet -u etcd'
# An API server crashes on a learner, so the promotion restarts it.
[ -z "${is_joining-}" ] || exit 0
# This only saves time, so its failure must not fail the script.
[ "$form" != static-pod ] || recover_api_server_of "$client" || :
