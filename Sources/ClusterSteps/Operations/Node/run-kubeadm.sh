# Runs kubeadm with these arguments, unless it has succeeded already, and prints its time. Its credentials are deleted afterwards.
. Basics/file-writing.sh
claim=/var/lib/rollbook-host/node-claim
given=/run/rollbook-kubeadm
log=/var/lib/rollbook-host/logs/kubeadm-$1.log
trap 'rm -rf "$given"' EXIT
read -r run attempt state <"$claim" || exit 1
[ "$state" != 'done' ] || exit 0
mkdir -p "${log%/*}"
start=$(date +%s)
systemctl enable -q kubelet
if ! timeout 900 kubeadm "$@" --config "$given/config.yaml" >"$log" 2>&1; then
    errors=$(grep -E '\[ERROR|^error' "$log" || tail -n 2 "$log")
    fail "kubeadm $1 failed: $(printf '%s\n' "$errors" | head -n 4 | tr -s '\n\t' ' ')(all of it: $log)"
fi
echo "$run $attempt done" | replace "$claim" || exit 1
echo "$(($(date +%s) - start)) s"
