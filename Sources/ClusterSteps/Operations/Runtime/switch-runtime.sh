# Upgrades a drained node along the route that `runtime.prepare` saved, and rolls back if the new containerd fails.
#
# $1 the wanted version, $2 seconds for the node's pods to run again, $3 the folder of kubernetes.
#
# All pods are stopped first, as by a reboot. So the new containerd has started every pod that runs afterwards, and none has a shim
# of another version.
# Sets: missing reason
# shellcheck disable=SC2046,SC2086 # lists are split into words on purpose
. Access/Kubernetes/api-server-drain.sh
. Basics/script-outcome.sh
. Operations/Runtime/kept-packages.sh
. Operations/Runtime/kept-settings.sh
. Operations/Runtime/node-pods.sh
. Operations/Node/test-pod.sh
set_up_packages
read_containerd_unit
set_up_test_pod
wanted=$1
timeout=$2
kubernetes=$3
old=$store_of_runtime/old

# Only what works now has to work afterwards: a node without a registry, or with a crashing pod, can be upgraded too.
note_what_works() {
    local since earlier image policy steady
    since=$(date +%s)
    runtime_answers || end_as unchanged 'its containerd does not serve the kubelet'
    earlier=$(running_containers)
    image=$(pause_image)
    policy=Always
    runs_test_pod "$image" "$policy" 45 || {
        policy=IfNotPresent
        runs_test_pod "$image" "$policy" "$timeout"
    } || end_as unchanged "it cannot start a test pod as it is: $(kubelet_complaint "$since")"
    steady=$(running_containers | grep -xF "$earlier")
    printf '%s\n' "$image $policy" $(names_of $steady) | replace "$old/worked"
}
save_old_runtime() {
    keep_package "$containerd_package" "$old" || return 1
    if [ -n "$(installed_version runc)" ]; then keep_package runc "$old" || return 1; fi
    keep_settings "$old"
}
# INSTALLED WANTED: the first has the package's revision, and the second has none.
is_before() {
    if [ "$package_manager" = apt-get ]; then dpkg --compare-versions "$1" lt "$2"; return; fi
    [ "$(printf '%s\n' "${1%-*}" "$2" | sort -V | tail -n 1)" != "${1%-*}" ]
}
# Remove the marker first: while it exists, the files for a rollback must be complete.
end_switch() { rm -f "$store_of_runtime/switching" && sync "$store_of_runtime" && rm -rf "$old"; }

# These set `reason` when they fail.
start_runtime() {
    local since said
    since=$(date +%s)
    put_settings_back "$old" && timeout 120 systemctl restart containerd && within 60 runtime_answers && return 0
    said=$(journalctl -q -o cat -u containerd --since "@$since" |
        grep -E '^containerd: |failed to load plugin.*cri|level=fatal|process exited' | head -n 1)
    said=$(printf '%s\n' "$said" | sed 's/.* error="//; s/\\//g' | cut -c1-400)
    reason="containerd $(installed_version "$containerd_package") does not serve the kubelet${said:+: $said}"
    return 1
}
# IDS…
are_all_that_ran() {
    missing=$(sed 1d "$old/worked" | grep -vxF "$(names_of "$@")")
    [ -z "$missing" ] || { sleep 1; return 1; }
}
# A container that crashes after each start runs too, for a moment.
containers_recovered() {
    local earlier
    earlier=$(running_containers)
    are_all_that_ran $earlier && sleep 15 && are_all_that_ran $(running_containers | grep -xF "$earlier")
}
start_pods() {
    local since image policy
    since=$(date +%s)
    read -r image policy <"$old/worked"
    if ! systemctl start kubelet; then
        reason='the kubelet does not start'
    elif ! runs_test_pod "$image" "$policy" "$timeout"; then
        reason="a test pod does not run with containerd $(installed_version "$containerd_package"): $(kubelet_complaint "$since")"
    elif ! within "$timeout" containers_recovered; then
        reason="with containerd $(installed_version "$containerd_package") these containers do not stay up: $(printf '%s' "$missing" | tr '\n' ' ')"
    else
        return 0
    fi
    return 1
}

roll_back() {
    local failure remainder
    failure=$1
    echo 'rolling back to the old containerd'
    stop_node
    put_settings_back "$old"
    forget_limit "$old"
    if ! reason=$(install_kept "$old" 2>&1) || ! start_runtime; then
        systemctl start kubelet
        fail "$failure; and the rollback failed: $(printf '%s\n' "$reason" | tail -n 1)"
    fi
    # What fails after the rollback does not depend on containerd's version, so the next attempt must not require it.
    remainder=
    start_pods || remainder=", but $reason"
    end_switch
    end_as rolledBack "$failure; rolled back to $(installed_version "$containerd_package")$remainder"
}

remove_test_pod
[ "$(sed -n 1p "$store_of_runtime/route" 2>/dev/null)" = "$wanted" ] || end_as unchanged "runtime.prepare has not fetched containerd $wanted"
route=$(sed 1d "$store_of_runtime/route")
if [ ! -e "$store_of_runtime/switching" ]; then
    # An earlier attempt, whose outcome was lost, has already finished the upgrade.
    if is_at "$containerd_package" "$(tail -n 1 "$store_of_runtime/route")"; then exit 0; fi
    echo 'trying a test pod before the change'
    rm -rf "$old" && mkdir -m 700 "$old" && note_what_works || end_as unchanged "nothing can be written to $old"
    save_old_runtime || end_as unchanged "the installed containerd cannot be saved in $old"
    date -u | replace "$store_of_runtime/switching" || end_as unchanged
fi

echo 'stopping the kubelet and all pods'
drain_api_server
stop_node || roll_back 'its pods cannot be stopped'
finish_interrupted || roll_back 'an interrupted installation cannot be finished'
for version in $route; do
    if is_before "$(installed_version "$containerd_package")" "$version"; then
        echo "installing containerd $version"
        said=$( (install_packages "$containerd_package=$version") 2>&1) ||
            roll_back "containerd $version cannot be installed: $(printf '%s\n' "$said" | grep -E '^(E|dpkg|Error): |^Failed |is not available' | tail -n 1)"
    fi
    start_runtime || roll_back "$reason"
done
echo 'starting the kubelet and a test pod'
start_pods || roll_back "$reason"
restore_holds && end_switch
