# Read-only: prints the errors of kubeadm's preflight checks on a new master. $1 its configuration, $2 the checks to ignore.
said=$(printf '%s\n' "$1" | timeout 90 kubeadm init phase preflight --config /dev/stdin "--ignore-preflight-errors=$2" 2>&1) && exit 0
{ printf '%s\n' "$said" | grep -F '[ERROR' || printf '%s\n' "$said" | grep -v '^To see the stack trace' | tail -n 1; } | tr -s '\n\t' ' '
