# $1 kubeadm's folder, $2 version, $3 master or worker, $4 etcd's data by the inventory where it is a static pod, $5 API servers in the
# order to ask them, $6 run, $7 `drained` or `in-use`, then kubeadm's own flags. For a worker that catches up, $2 is a minor version that
# the cluster has passed.
#
# The script finishes the upgrade wherever an earlier run was interrupted. It first repairs what that run left, because kubeadm
# treats equal manifests as done without checking that they run, and cannot continue when a manifest is missing.
# Sets: cluster_version
. Access/Kubernetes/manifest-proxies.sh
. Access/Kubernetes/yaml-values.sh
. Basics/step-warning.sh
. Components/Etcd/etcd-data-folder.sh
. Lifecycle/Upgrade/kubeadm-files.sh
. Lifecycle/Upgrade/kubeadm-restarts.sh
. Lifecycle/Upgrade/settled-pods.sh
set_up_kubeadm_files "$1"
version=$2
role=$3
data=$4
servers=$5
run=$6
node_state=$7
shift 7
logs="/var/lib/rollbook-host/logs"
log=$logs/kubeadm-upgrade-$run.log
if [ "$role" = master ]; then kubeconfig=$kubernetes/admin.conf; else kubeconfig=$kubernetes/kubelet.conf; fi

say() { [ ! -d "$ROLLBOOK_OPERATION" ] || printf '%s\n' "$1" >"$ROLLBOOK_OPERATION/said"; }
get_without_proxy() {
    NO_PROXY='*' timeout 20 kubectl --kubeconfig "$kubeconfig" --request-timeout=10s --cache-dir=/dev/null/none -n kube-system get "$@" \
        2>"$log.api"
}
get_from_api() {
    local server
    for server in $servers; do get_without_proxy --server "$server" "$@" && return 0; done
    [ "$role" = worker ] && get_without_proxy "$@"
}
# COMPONENT
has_new_image() { images_of "$manifests/$1.yaml" | grep -Eq ":v$version(@.*)?\$"; }
# PREFIX
keep_newest() { older_copies "$1" | while IFS= read -r folder; do rm -rf -- "$folder" && echo "removed $folder"; done; }
free_kib() { df -Pk "$kubernetes" | awk 'NR == 2 { print $4 }'; }

await_other_kubeadm() {
    local tries pid
    tries=0
    while pid=$(upgrading_kubeadm); do
        tries=$((tries + 1))
        [ "$tries" -lt 300 ] || fail "another kubeadm upgrade is still running after 25 min (process $pid)"
        say "waiting for another kubeadm upgrade (process $pid)"
        sleep 5
    done
}
set_leftovers_aside() {
    local folder
    for folder in "$kubeadm_tmp"/kubeadm-upgraded-manifests*; do
        [ -d "$folder" ] || continue
        is_repeated=yes
        mv -T -- "$folder" "$kubeadm_tmp/rollbook-set-aside-$(date +%s)-${folder##*manifests}" || fail "$folder cannot be moved away"
        echo "set aside what a run of kubeadm left: $folder"
    done
}
# COMPONENT
restore_manifest() {
    local old
    [ ! -f "$manifests/$1.yaml" ] || return 0
    [ ! -f "/var/lib/rollbook-host/parked/$1.yaml" ] || fail "$1 is parked: $manifests/$1.yaml is kept in /var/lib/rollbook-host/parked"
    old=$(backup_of "$1")
    [ -n "$old" ] || fail "$manifests/$1.yaml is missing, and kubeadm kept no copy of it"
    copy_file "$old" "$manifests/$1.yaml" || fail "$1.yaml cannot be put back"
    is_repeated=yes
    echo "put back $manifests/$1.yaml from $old"
}
# COMPONENT…: after an earlier attempt, they must be settled at two looks in a row.
require_settled_pods() {
    local tries good
    tries=0
    good=0
    while [ "$good" -lt 2 ]; do
        if have_pods_settled "$@"; then
            good=$((good + 1))
        else
            good=0
            say "waiting for static pods to settle: $unsettled"
        fi
        tries=$((tries + 1))
        [ "$tries" -lt 60 ] || fail "the static pods have not settled within 5 min: $unsettled"
        [ "$good" -ge 2 ] || sleep 5
    done
}
# COMPONENT…: after a recent restart, kubeadm would take the kubelet's late report of that for the effect of its own change.
await_settled_pods() {
    for _ in $(seq 24); do
        ! have_pods_settled "$@" || return 0
        say "waiting for static pods to settle: $unsettled"
        sleep 5
    done
}
require_space() {
    local size need
    size=
    [ -z "$data" ] || size=$(du -sk "$data" 2>/dev/null | cut -f1)
    need=$((1048576 + 2 * ${size:-0}))
    [ "$(free_kib)" -ge "$need" ] || keep_newest kubeadm-backup-etcd-
    [ "$(free_kib)" -ge "$need" ] ||
        fail "kubeadm copies etcd's data to $kubeadm_tmp: $((need / 1024)) MiB have to be free, there are $(($(free_kib) / 1024))"
}
prepare_master() {
    local name
    set -- ${data:+etcd} kube-apiserver kube-controller-manager kube-scheduler
    for name; do
        restore_manifest "$name"
        if has_new_image "$name"; then is_repeated=yes; fi
    done
    if [ "$is_repeated" = yes ]; then require_settled_pods "$@"; else await_settled_pods "$@"; fi
    require_space
}
# A worker may have no kubectl or no rights, and `cluster_version` then stays empty.
read_cluster_version() {
    local configuration
    cluster_version=
    [ "$role" = master ] || command -v kubectl >/dev/null 2>&1 || return 0
    configuration=$(get_from_api configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}') || [ "$role" = worker ] ||
        fail "ConfigMap kubeadm-config cannot be read: $(tail -n 1 "$log.api" 2>/dev/null)"
    cluster_version=$(printf '%s\n' "$configuration" | sed -n 's/^kubernetesVersion: *//p' | tr -d "\"'")
    rm -f "$log.api"
}
# This is the one call without `run_kubeadm`: a timeout could kill kubeadm between two moves of a manifest.
run_upgrade() {
    local needs_drain kubeadm_process code
    # If an earlier attempt has replaced the API server, kubeadm may not restart it, and a drain would stop it for nothing.
    needs_drain=no
    if [ "$role" = master ] && ! has_new_image kube-apiserver; then needs_drain=yes; fi
    KUBECONFIG=$kubeconfig kubeadm "$@" >>"$log" 2>&1 &
    kubeadm_process=$!
    if [ "$needs_drain" = yes ]; then
        (umask 077 && drain_for_kubeadm >>"$logs/kubeadm-restarts-$run.log" 2>&1)
        repeat_warnings "$logs/kubeadm-restarts-$run.log"
    fi
    wait "$kubeadm_process"
    code=$?
    sync "$log"
    [ "$code" = 0 ] || { tail -n 60 "$log" >&2; exit 1; }
}

if [ -n "$data" ]; then
    find_etcd_data "$kubernetes" "$data" || fail "etcd's data folder cannot be read from $manifests/etcd.yaml"
    data=$etcd_folder
fi
(umask 077; mkdir -p "$logs" "${upgrade_marker%/*}") || exit 1
kubeadm_version=$(kubeadm version -o short)
case $kubeadm_version in "v$version" | "v$version".*) ;; *) fail "kubeadm is $kubeadm_version, not v$version" ;; esac
await_other_kubeadm

is_repeated=no
[ ! -e "$upgrade_marker" ] || is_repeated=yes
set_leftovers_aside
[ "$role" != master ] || prepare_master
read_cluster_version
if [ "$role" = master ]; then
    # `apply` records the version before its last phases, which `node` does not have.
    if [ "$cluster_version" = "v$version" ] && ! grep -qsxF "apply $version" "$upgrade_marker"; then
        set -- upgrade node "$@"
    else
        set -- upgrade apply "v$version" --yes "$@"
    fi
    proxies=$(manifest_proxies "$kubernetes") || fail "kubectl cannot read the proxy variables in $manifests"
    use_proxies "$proxies"
else
    older=$(printf '%s\n' "$cluster_version" "$kubeadm_version" | sort -V | head -n 1)
    [ -z "$cluster_version" ] || [ "$older" = "$kubeadm_version" ] ||
        fail "the cluster is at $cluster_version by ConfigMap kubeadm-config; its masters come first"
    set -- upgrade node "$@"
fi

printf '%s\n' "$version" "$2 $version" | replace "$upgrade_marker" || exit 1
(umask 077; printf '%s kubeadm %s\n' "$(date -u +%FT%TZ)" "$*" >>"$log")
[ ! -d "$ROLLBOOK_OPERATION" ] || ln -sfn -- "$log" "$ROLLBOOK_OPERATION/said"
run_upgrade "$@"
if [ "$role" = master ]; then
    for name in kube-apiserver kube-controller-manager kube-scheduler; do
        has_new_image "$name" || fail "kubeadm ended with 0, but $name.yaml has $(image_of "$manifests/$name.yaml")"
    done
fi

rm -f "$upgrade_marker"
sync "${upgrade_marker%/*}"
for prefix in kubeadm-backup-etcd- kubeadm-backup-manifests- kubeadm-kubelet-config kubeadm-kubelet-env rollbook-set-aside-; do
    keep_newest "$prefix"
done
echo "command kubeadm $*"
