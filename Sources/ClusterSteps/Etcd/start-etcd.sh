# Starts etcd: puts its parked manifest back, or starts its unit.
. Etcd/installed-etcd.sh
. Kubernetes/end-back-off.sh
. Etcd/blocking-api-server.sh

has_started() {
    ! running || return 0
    end_blocking_api_server
    return 1
}
case $form in
static-pod)
    if [ "$source" = "$parked" ]; then
        source=$kubernetes/manifests/etcd.yaml
        copy_file "$parked" "$source" || exit 1
    fi
    rm -f -- "$parked"; end_back_off "$source" has_started ;;
unit)
    if [ -e "${parked%/*}/etcd.was-enabled" ]; then
        systemctl enable -q etcd && rm -f "${parked%/*}/etcd.was-enabled" || exit 1
    fi
    systemctl start --no-block etcd || exit 1 ;;
*) echo 'there is neither a manifest nor a unit of etcd' >&2; exit 1 ;;
esac
i=0; until running; do
    i=$((i + 1)); [ "$i" -lt 900 ] || { echo 'etcd was not started within 90 s' >&2; exit 1; }
    sleep 0.1
done
