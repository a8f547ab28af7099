# Defines `program_version NAME`, which prints what the kubelet, kubeadm or containerd in PATH says about its version.
# Reads: found_versions
. Basics/lines.sh
. Basics/time-limit.sh
program_version() {
    command -v "$1" >/dev/null || return 1
    pick "${found_versions-}" "version $1 "
    if [ -n "$picked" ]; then
        printf '%s\n' "$picked"
    elif [ "$1" = kubeadm ]; then
        limited 10 kubeadm version -o short 2>/dev/null
    else
        limited 10 "$1" --version 2>/dev/null
    fi
}
