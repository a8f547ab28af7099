# Read-only: prints the errors of kubeadm's preflight checks on a new master. $1 its configuration, $2 the checks to ignore.
. Access/Kubernetes/kubeadm.sh
said=$(printf '%s\n' "$1" | run_kubeadm 90 init phase preflight --config /dev/stdin "--ignore-preflight-errors=$2" 2>&1 >/dev/null) ||
    printf '%s\n' "${said#*: }"
