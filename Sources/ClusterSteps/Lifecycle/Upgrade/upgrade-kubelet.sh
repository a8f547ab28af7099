# $1 version, $2 the minimum number of seconds to watch the kubelet after a restart, $3 the folder of kubernetes, if the API server is to
# be drained.
#
# If the running kubelet is already the installed binary, an earlier attempt restarted it, so it is not restarted again.
# Sets: kubelet_pid lacks
. Access/Packages/kubernetes-packages-running.sh
. Access/Kubernetes/kubelet-files.sh
. Lifecycle/Upgrade/kubelet-restarts.sh
read_kubelet

version=$1; least=$2; kubernetes=${3-}; verified=
port=$(kubelet_flag healthz-port || kubelet_setting healthzPort)
runs_installed_kubelet() {
    local said
    kubelet_pid=$(kubelet_process)
    lacks='it does not run'
    [ "${kubelet_pid:-0}" != 0 ] || return 1
    lacks='the program that runs is not the one that is installed'
    case $(readlink "/proc/$kubelet_pid/exe") in *' (deleted)' | '') return 1 ;; esac
    [ "$kubelet_pid" != "$verified" ] || return 0
    said=$(running_version "$kubelet_pid")
    lacks="it is '$said'"
    [ "$said" = "Kubernetes v$version" ] && verified=$kubelet_pid
}
is_healthy() {
    systemctl is-active -q kubelet || { lacks="systemd says $(systemctl is-active kubelet)"; return 1; }
    runs_installed_kubelet || return 1
    [ "${port:-10248}" != 0 ] && command -v curl >/dev/null 2>&1 || return 0
    lacks="http://127.0.0.1:${port:-10248}/healthz is not ok"
    [ "$(curl -q -s --noproxy '*' --max-time 2 "http://127.0.0.1:${port:-10248}/healthz")" = ok ]
}
is_other_minor() {
    local said
    said=$(running_version "$(kubelet_process)")
    case $said in
    "Kubernetes v${version%.*}".*) return 1 ;;
    'Kubernetes v'*) return 0 ;;
    *) return 1 ;;
    esac
}
give_up() { fail "$1${of_old_kubelet:+. The API server of this master was drained, and needs a working kubelet to start again}"; }
if runs_installed_kubelet && [ "$(systemctl show -p NeedDaemonReload --value kubelet)" != yes ]; then
    echo 'it runs already'
else
    systemctl daemon-reload || fail 'systemd could not reload its units'
    if [ -n "$kubernetes" ] && is_other_minor; then drain_for_kubelet; fi
    systemctl restart kubelet || give_up 'systemd could not restart the kubelet'
    end_pods_of_old_kubelet is_healthy
fi
looks=0; good=0; last_pid=
until [ "$good" -ge 5 ] && [ "$looks" -ge "$least" ]; do
    if is_healthy && { [ -z "$last_pid" ] || [ "$kubelet_pid" = "$last_pid" ]; }; then good=$((good + 1)); else good=0; fi
    last_pid=$kubelet_pid; looks=$((looks + 1))
    if [ "$looks" -ge 180 ]; then
        why=$(journalctl -u kubelet -b -n 50 --no-pager -o cat 2>/dev/null | grep -E '^E[0-9]|[Ee]rror|[Ff]ailed' | tail -n 1 | cut -c1-300)
        give_up "the kubelet was restarted, but 3 min later $lacks${why:+: $why}"
    fi
    sleep 1
done
# The binaries that `upgrade.fetch` unpacked for its checks are installed now.
rm -rf "/var/lib/rollbook-host/upgrade/$version"
