# Stops etcd, and keeps the kubelet or systemd from starting it again.
. Components/Etcd/installed-etcd.sh
. Basics/file-writing.sh
. Access/Kubernetes/stuck-kubelet.sh
. Access/Kubernetes/api-server-of-etcd.sh
. Components/Etcd/installed-etcd-drain.sh

has_stopped() { ! running; }
# Only a process that writes this member's data gets a signal: another etcd can look like it in every other way.
etcd_process() { pid=$(process 2>/dev/null) && is_installed_etcd && echo "$pid"; }
[ "$form" != none ] || { echo 'there is neither a manifest nor a unit of etcd' >&2; exit 1; }
! running || echo 'was running'
umask 077; mkdir -p "${parked%/*}"
case $form in
static-pod)
    if [ "$source" != "$parked" ]; then
        for f in "${source%/*}"/*; do
            if [ "$f" != "$source" ] && grep -qs '^  name: "*etcd"* *$' "$f"; then
                echo "the kubelet would start etcd again from $f: move that file out of the folder first" >&2; exit 1
            fi
        done
        if running; then
            drain_api_server_of "$client"
            end_drained_api_server "$client"
        fi
        copy_file "$source" "$parked" || exit 1
        drain_installed_etcd
        rm -f -- "$source" && sync "${source%/*}" || exit 1
    fi
    if is_cut_off_since_boot; then
        # The old kubelet would not start the next etcd either, even if this one is not running.
        has_stopped && replace_kubelet
        has_stopped || stop_by_signal etcd_process
    fi
    # The kubelet kills an etcd that hangs after 30 s.
    within 35 has_stopped || stop_by_signal etcd_process ;;
unit)
    if systemctl is-enabled -q etcd 2>/dev/null; then : >"${parked%/*}/etcd.was-enabled"; fi
    systemctl disable -q etcd || exit 1
    drain_installed_etcd
    systemctl stop etcd || exit 1 ;;
esac
within 40 has_stopped || fail 'etcd still runs long after it was asked to stop'
