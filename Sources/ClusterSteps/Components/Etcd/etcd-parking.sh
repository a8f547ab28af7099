# Stops and starts the etcd that `find_etcd_installation` has found. Both functions end the script when they fail.
#
#   park_etcd               stops it, and keeps the kubelet or systemd from starting it again
#   start_etcd ROLE         puts its parked manifest back, or starts its unit; ROLE is voter or learner
# Reads: etcd_client_urls etcd_form etcd_pid kubernetes parked_etcd
# Sets: etcd_source
. Access/Kubernetes/api-server-of-etcd.sh
. Access/Kubernetes/end-back-off.sh
. Access/Kubernetes/stuck-kubelet.sh
. Basics/file-writing.sh
. Components/Etcd/etcd-process.sh
. Components/Etcd/installed-etcd-drain.sh

park_etcd() {
    [ "$etcd_form" != none ] || fail 'there is neither a manifest nor a unit of etcd'
    ! is_etcd_running || echo 'was running'
    umask 077
    mkdir -p "${parked_etcd%/*}"
    if [ "$etcd_form" = unit ]; then
        park_etcd_unit
    else
        [ "$etcd_source" = "$parked_etcd" ] || park_etcd_manifest
        await_end_of_etcd_pod
    fi
    within 40 has_etcd_stopped || fail 'etcd still runs long after it was asked to stop'
}
park_etcd_unit() {
    if systemctl is-enabled -q etcd 2>/dev/null; then : >"${parked_etcd%/*}/etcd.was-enabled"; fi
    systemctl disable -q etcd || exit 1
    drain_installed_etcd
    systemctl stop etcd || exit 1
}
park_etcd_manifest() {
    local file
    for file in "${etcd_source%/*}"/*; do
        if [ "$file" != "$etcd_source" ] && grep -qs '^  name: "*etcd"* *$' "$file"; then
            fail "the kubelet would start etcd again from $file: move that file out of the folder first"
        fi
    done
    if is_etcd_running; then
        drain_api_server_of "$etcd_client_urls"
        end_drained_api_server "$etcd_client_urls"
    fi
    copy_file "$etcd_source" "$parked_etcd" || exit 1
    drain_installed_etcd
    rm -f -- "$etcd_source" && sync "${etcd_source%/*}" || exit 1
}
await_end_of_etcd_pod() {
    if is_cut_off_since_boot; then
        # The old kubelet would not start the next etcd either, even if this one is not running.
        has_etcd_stopped && replace_kubelet
        has_etcd_stopped || stop_by_signal etcd_writing_data
    fi
    # The kubelet kills an etcd that hangs after 30 s.
    within 35 has_etcd_stopped || stop_by_signal etcd_writing_data
}
has_etcd_stopped() { ! is_etcd_running; }
# Only a process that writes this member's data gets a signal: another etcd can look like it in every other way.
etcd_writing_data() (find_etcd_process 2>/dev/null && is_installed_etcd && echo "$etcd_pid")

start_etcd() {
    case $etcd_form in
    static-pod) start_etcd_pod ;;
    unit) start_etcd_unit ;;
    *) fail 'there is neither a manifest nor a unit of etcd' ;;
    esac
    within 70 is_etcd_running || fail 'etcd was not started within its time: see journalctl -u kubelet -u etcd'
    # An API server crashes on a learner, so the promotion restarts it.
    [ "$1" = voter ] && [ "$etcd_form" = static-pod ] || return 0
    # This only saves time, so its failure must not fail the script.
    recover_api_server_of "$etcd_client_urls" || :
}
start_etcd_unit() {
    if [ -e "${parked_etcd%/*}/etcd.was-enabled" ]; then
        systemctl enable -q etcd && rm -f "${parked_etcd%/*}/etcd.was-enabled" || exit 1
    fi
    systemctl start --no-block etcd || exit 1
}
start_etcd_pod() {
    if [ "$etcd_source" = "$parked_etcd" ]; then
        unpark "$parked_etcd" "$kubernetes/manifests/etcd.yaml"
        etcd_source=$kubernetes/manifests/etcd.yaml
        within 5 has_etcd_pod_started
    else
        rm -f -- "$parked_etcd"
        end_back_off "$etcd_source" has_etcd_pod_started
    fi
    # Longer than the 34 s for which an API server can hold the kubelet.
    within 40 is_etcd_running || restart_kubelet
}
has_etcd_pod_started() {
    ! is_etcd_running || return 0
    end_blocking_api_server "$etcd_client_urls"
    return 1
}
