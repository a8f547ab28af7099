# Read-only: the fact `kubeadm.would-write`, parsed by KubeadmOutlook. It writes into a folder that is removed again.
#
# $1 kubeadm's configuration for the control plane, or nothing; $2 the same for etcd; $3 the same for the kubelet; $4 another
# kubeadm than the installed one.
# With --dry-run these phases ask no API server, and stop or start nothing.
. Basics/shell-basics.sh
kubeadm=${4:-kubeadm}
work=$(mktemp -d) && mkdir "$work/written" || exit 1
trap 'rm -rf "$work"' EXIT

# CONFIGURATION PHASE…
write() {
    [ -n "$1" ] || return 0
    printf '%s\n' "$1" >"$work/given.yaml"
    shift
    KUBEADM_INIT_DRYRUN_DIR=$work/written timeout 9 "$kubeadm" init phase "$@" --dry-run --config "$work/given.yaml" \
        >/dev/null 2>"$work/said" && return 0
    said=$(grep -vE '^([IW][0-9]{4} |To see the stack trace)' "$work/said" | tail -n 1)
    fail "kubeadm init phase $* --dry-run: ${said:-it did not end in time}"
}
command -v "$kubeadm" >/dev/null || fail 'kubeadm is not installed'
write "$1" control-plane all
write "$2" etcd local
write "$3" kubelet-start
set -- "$work/written"
. Basics/pack-files.sh
