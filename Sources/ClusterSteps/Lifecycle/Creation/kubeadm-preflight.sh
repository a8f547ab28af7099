# Read-only: prints what kubeadm's own checks have against a new master. $1 its configuration, $2 the checks that may fail.
said=$(printf '%s\n' "$1" | timeout 90 kubeadm init phase preflight --config /dev/stdin "--ignore-preflight-errors=$2" 2>&1) && exit 0
{ printf '%s\n' "$said" | grep -F '[ERROR' || printf '%s\n' "$said" | grep -v '^To see the stack trace' | tail -n 1; } | tr -s '\n\t' ' '
