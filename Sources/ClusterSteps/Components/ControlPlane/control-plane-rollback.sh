# Rolls back a staged change of the control plane. Defines `roll_back REASON`, `logs` and `last_words`.
#
# `find_changed_components` follows `set_up_kubectl` and `open_change`, and sets `changed` to the components.
# Reads: date kubernetes staged
# Sets: changed earlier_pods old_pods start to_repair
# shellcheck disable=SC2010 # these file names have no special characters
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/api-server-of-etcd.sh
. Access/Kubernetes/etcd-drain.sh
. Basics/script-outcome.sh
. Basics/staged-files.sh
find_changed_components() {
    local name
    start=$(date +%s)
    earlier_pods=none
    changed=
    for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
        [ ! -f "$staged/new$kubernetes/manifests/$name.yaml" ] || changed="$changed $name"
    done
}

# COMPONENT: prints the logs of its pods besides `earlier_pods`, the newest first.
logs() { ls -t /var/log/pods/kube-system_"$1"-*/"$1"/*.log 2>/dev/null | grep -vF -- "$earlier_pods"; }
# COMPONENT: prints the last error in its log, or else the last line.
last_words() {
    local log signs errors
    log=$(logs "$1" | head -n 2 | xargs -r tail -qn 400 | cut -d' ' -f4-)
    [ -n "$log" ] || log=$(journalctl -q -o cat --since "@$start" -u kubelet -u "$1*" | tail -n 50)
    signs='^error|command failed|^F[0-9]{4}|"fatal"|^flag provided|^invalid value|Error (starting|building) controller'
    errors=$(printf '%s\n' "$log" | grep -iE "$signs")
    printf '%s\n' "${errors:-$log}" | tail -n 1 | cut -c1-400
}
# COMPONENT PROCESSES
is_stopped() {
    local still_running
    still_running=$(processes "$1") && ! have_one_in_common "$still_running" "$2"
}
is_changed() { case "$changed " in *" $1 "*) ;; *) return 1 ;; esac; }
# Sets `to_repair` and its `old_pods` if the API server does not serve, because the kubelet may then be stuck; see stuck-kubelet.sh.
note_repair() {
    to_repair=
    if is_changed kube-apiserver; then to_repair=kube-apiserver; fi
    if is_changed etcd; then to_repair=etcd; fi
    [ -n "$to_repair" ] || return 0
    if run_kubectl get --raw /readyz >/dev/null 2>&1; then to_repair=; else old_pods=$(pod_uids "$to_repair"); fi
}
# OLD_PROCESSES: a kubelet that works needs up to 30 s to stop a pod that was not drained, and 15 s more to start the next.
ensure_repair_starts() { [ -z "$to_repair" ] || ensure_new_pod 50 "$to_repair" "$1" "$old_pods"; }
drain_for_change() {
    note_repair
    if is_changed kube-apiserver; then
        drain_api_server
    elif is_changed etcd; then
        drain_api_server_of "$(etcd_client_url)"
        end_drained_api_server "$(etcd_client_url)"
    fi
    if is_changed etcd; then drain_etcd_pod; fi
}
# REASON
roll_back() {
    local replaced each took
    # With the old labels, the kubelet would hold back the pods that it has just stopped. A label counts seconds.
    sleep 1
    drain_for_change
    replaced=
    for each in $changed; do
        (relabel "$staged/old$kubernetes/manifests/$each.yaml")
        cmp -s "$staged/new$kubernetes/manifests/$each.yaml" "$kubernetes/manifests/$each.yaml" || continue
        replaced="$replaced $(processes "$each")"
    done
    put_old || fail "$1; its old files cannot be put back from $staged/old"
    discard_change
    took=$(($(date +%s) - start))
    ensure_repair_starts "$replaced"
    if is_changed etcd && within 60 has_new_etcd "$replaced"; then restart_api_server_of "$(etcd_client_url)"; fi
    # An API server that is about to be stopped must not be given clients.
    within 120 is_stopped kube-apiserver "$replaced"
    end_as rolledBack "$1; rolled back after $took s"
}
