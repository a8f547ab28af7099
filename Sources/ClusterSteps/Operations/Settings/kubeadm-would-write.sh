# Read-only: the fact `kubeadm.would-write`, parsed by KubeadmOutlook. It writes into a folder that is removed again.
#
# $1 kubeadm's configuration for the control plane, or nothing; $2 the same for etcd; $3 the same for the kubelet; $4 another
# kubeadm than the installed one, or nothing; $5 kubeadm's folder.
# With --dry-run these phases ask no API server, and stop or start nothing.
. Access/Kubernetes/kubeadm.sh
. Access/Kubernetes/manifest-proxies.sh
. Basics/file-packing.sh
. Basics/shell-basics.sh
kubeadm=${4:-kubeadm}
work=$(mktemp -d) && mkdir "$work/written" || exit 1
trap 'rm -rf "$work"' EXIT
export GOMAXPROCS=1 GOGC=400 KUBEADM_INIT_DRYRUN_DIR="$work/written"

# CONFIGURATION PHASE…
write() {
    [ -n "$1" ] || return 0
    printf '%s\n' "$1" >"$work/given.yaml"
    shift
    run_kubeadm 9 init phase "$@" --dry-run --config "$work/given.yaml" >/dev/null || exit 1
}
command -v "$kubeadm" >/dev/null || fail 'kubeadm is not installed'
proxies=$(manifest_proxies "$5") || fail "kubectl cannot read the proxy variables in $5/manifests"
use_proxies "$proxies"
write "$1" control-plane all
write "$2" etcd local
write "$3" kubelet-start
pack_files "$work/written"
