# $1 kubeadm's folder, $2 version, $3 master or worker, $4 etcd's data by the inventory where it is a static pod, $5 API servers in the
# order to ask them, $6 run, $7 `drained` or `in-use`, then kubeadm's own flags. For a worker that catches up, $2 is a minor version that
# the cluster has passed.
#
# The script finishes the upgrade wherever an earlier run was interrupted. It first repairs what that run left, because kubeadm
# treats equal manifests as done without checking that they run, and cannot continue when a manifest is missing.
# shellcheck disable=SC2012 # these file names have no special characters
. Lifecycle/Upgrade/kubeadm-files.sh
. Components/Etcd/etcd-data-folder.sh
. Lifecycle/Upgrade/kubeadm-restarts.sh
. Access/Kubernetes/manifest-proxies.sh

version=$2; role=$3; data=$4; servers=$5; run=$6; node_state=$7; shift 7
if [ -n "$data" ]; then
    find_etcd_data "$kubernetes" "$data" || fail "etcd's data folder cannot be read from $manifests/etcd.yaml"
    data=$etcd_folder
fi
say() { [ ! -d "$ROLLBOOK_OPERATION" ] || printf '%s\n' "$1" >"$ROLLBOOK_OPERATION/said"; }
logs="/var/lib/rollbook-host/logs"; log=$logs/kubeadm-upgrade-$run.log
(umask 077; mkdir -p "$logs" "${begun%/*}") || exit 1
own=$(kubeadm version -o short)
case $own in "v$version" | "v$version".*) ;; *) fail "kubeadm is $own, not v$version" ;; esac
conf=$kubernetes/admin.conf; [ "$role" = master ] || conf=$kubernetes/kubelet.conf
i=0; while p=$(upgrading); do
    i=$((i + 1)); [ "$i" -lt 300 ] || fail "another kubeadm upgrade is still running after 25 min (process $p)"
    say "waiting for another kubeadm upgrade (process $p)"; sleep 5
done
# Query the API servers without the host's proxy.
ask() {
    NO_PROXY='*' timeout 20 kubectl --kubeconfig "$conf" --request-timeout=10s --cache-dir=/dev/null/none -n kube-system get "$@" \
        2>"$log.api"
}
api() {
    for s in $servers; do ask --server "$s" "$@" && return 0; done
    [ "$role" = worker ] && ask "$@"
}
again=; [ ! -e "$begun" ] || again=yes
for d in "$tmp"/kubeadm-upgraded-manifests*; do
    [ -d "$d" ] || continue
    again=yes; mv -T -- "$d" "$tmp/rollbook-set-aside-$(date +%s)-${d##*manifests}" || fail "$d cannot be moved away"
    echo "set aside what a run of kubeadm left: $d"
done
if [ "$role" = master ]; then
    pods=; for c in $components; do
        [ "$c" != etcd ] || [ -n "$data" ] || continue
        pods="$pods $c"
        [ -f "$manifests/$c.yaml" ] || [ ! -f "/var/lib/rollbook-host/parked/$c.yaml" ] ||
            fail "$c is parked: $manifests/$c.yaml is kept in /var/lib/rollbook-host/parked"
        if [ ! -f "$manifests/$c.yaml" ]; then
            old=$(backup_of "$c"); [ -n "$old" ] || fail "$manifests/$c.yaml is missing, and kubeadm kept no copy of it"
            copy_file "$old" "$manifests/$c.yaml" || fail "$c.yaml cannot be put back"
            again=yes; echo "put back $manifests/$c.yaml from $old"
        fi
        grep -q "image:.*$c:v$version\$" "$manifests/$c.yaml" && again=yes
    done
fi
# The hash of a static pod is also its uid, and so the name of the kubelet's folder from which its containers have mounts.
pod_hashes() {
    for p; do sed -n 's|.*/pods/\([0-9a-f]\{32\}\)/containers/.*|\1|p' "/proc/$p/mountinfo" 2>/dev/null; done | sort -u
}
settled() {
    for c in $pods; do
        running=$(processes "$c")
        [ -n "$running" ] || { lacks="$c does not run"; return 1; }
        # shellcheck disable=SC2086 # a list of processes
        hash=$(pod_hashes $running)
        case $hash in
        '') continue ;; # a process of the host, beside the container runtime: no API server has a pod for it
        *[!0-9a-f]*) lacks="$c runs twice"; return 1 ;;
        esac
        has=$(api pods -l "component=$c" -o 'jsonpath={.items[*].metadata.annotations.kubernetes\.io/config\.hash}') ||
            { lacks="no API server lists the pods of $c"; return 1; }
        case " $has " in *" $hash "*) ;; *) lacks="the API still has another $c than the one that runs"; return 1 ;; esac
    done
}
if [ "$role" = master ] && [ -n "$again" ]; then
    i=0; good=0; while [ "$good" -lt 2 ]; do
        if settled; then good=$((good + 1)); else good=0; say "waiting for static pods to settle: $lacks"; fi
        i=$((i + 1)); [ "$i" -lt 60 ] || fail "the static pods have not settled within 5 min: $lacks"
        [ "$good" -ge 2 ] || sleep 5
    done
elif [ "$role" = master ]; then
    # After a recent restart, kubeadm would take the kubelet's late report of that for the effect of its own change.
    for _ in $(seq 24); do
        settled && break
        say "waiting for static pods to settle: $lacks"
        sleep 5
    done
fi
keep_newest() { older_copies "$1" | while IFS= read -r d; do rm -rf -- "$d" && echo "removed $d"; done; }
free() { df -Pk "$kubernetes" | awk 'NR == 2 { print $4 }'; }
if [ "$role" = master ]; then
    size=; [ -z "$data" ] || size=$(du -sk "$data" 2>/dev/null | cut -f1); need=$((1048576 + 2 * ${size:-0}))
    [ "$(free)" -ge "$need" ] || keep_newest kubeadm-backup-etcd-
    [ "$(free)" -ge "$need" ] || fail "kubeadm copies etcd's data to $tmp: $((need / 1024)) MiB have to be free, there are $(($(free) / 1024))"
fi
known=
if [ "$role" = master ] || command -v kubectl >/dev/null 2>&1; then
    known=$(api configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}') || [ "$role" = worker ] ||
        fail "ConfigMap kubeadm-config cannot be read: $(tail -n 1 "$log.api" 2>/dev/null)"
    known=$(printf '%s\n' "$known" | sed -n 's/^kubernetesVersion: *//p' | tr -d "\"'"); rm -f "$log.api"
fi
case $role in
master)
    # `apply` records the version before its last phases, which `node` does not have.
    if [ "$known" = "v$version" ] && ! grep -qsxF "apply $version" "$begun"; then set -- upgrade node "$@"; else set -- upgrade apply "v$version" --yes "$@"; fi ;;
worker)
    older=$(printf '%s\n' "$known" "$own" | sort -V | head -n 1)
    [ -z "$known" ] || [ "$older" = "$own" ] || fail "the cluster is at $known by ConfigMap kubeadm-config; its masters come first"
    set -- upgrade node "$@" ;;
esac
if [ "$role" = master ]; then
    proxies=$(manifest_proxies "$kubernetes") || fail "kubectl cannot read the proxy variables in $manifests"
    use_proxies "$proxies"
fi
printf '%s\n' "$version" "$2 $version" | replace "$begun" || exit 1
(umask 077; printf '%s kubeadm %s\n' "$(date -u +%FT%TZ)" "$*" >>"$log")
[ ! -d "$ROLLBOOK_OPERATION" ] || ln -sfn -- "$log" "$ROLLBOOK_OPERATION/said"
# COMPONENT
has_new_image() { grep -Eq "image:.*[:]v${version}[\"']?(@.*)?\$" "$manifests/$1.yaml"; }
# If an earlier attempt has replaced the API server, kubeadm may not restart it, and a drain would stop it for nothing.
needs_drain=no
if [ "$role" = master ] && ! has_new_image kube-apiserver; then needs_drain=yes; fi
# This is the one call without `run_kubeadm`: a timeout could kill kubeadm between two moves of a manifest.
KUBECONFIG=$conf kubeadm "$@" >>"$log" 2>&1 &
kubeadm_process=$!
if [ "$needs_drain" = yes ]; then
    (umask 077 && drain_for_kubeadm >>"$logs/kubeadm-restarts-$run.log" 2>&1)
fi
wait "$kubeadm_process"
code=$?
sync "$log"
[ "$code" = 0 ] || { tail -n 60 "$log" >&2; exit 1; }
if [ "$role" = master ]; then
    for c in kube-apiserver kube-controller-manager kube-scheduler; do
        has_new_image "$c" ||
            fail "kubeadm ended with 0, but $c.yaml has$(sed -n 's/^ *image: */ /p' "$manifests/$c.yaml" | head -n 1)"
    done
fi
rm -f "$begun"; sync "${begun%/*}"
for k in kubeadm-backup-etcd- kubeadm-backup-manifests- kubeadm-kubelet-config kubeadm-kubelet-env rollbook-set-aside-; do
    keep_newest "$k"
done
echo "command kubeadm $*"
