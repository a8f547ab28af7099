# Keeps this master's controller manager from leading. $1 kubeadm's folder, then `pause SECONDS`, or `restart` to end that early.
#
# A paused process is killed, never continued: a leader would go on working until it noticed that the lease is gone. The kubelet starts
# it again. If no `restart` comes, a timer does the same.
# shellcheck disable=SC2016 # expanded by the inner shell
kubernetes=$1
. Access/Kubernetes/static-pod.sh
kill_paused='for id; do if grep -qs "^$id (kube-controller) T " "/proc/$id/stat"; then kill -KILL "$id"; fi; done'
running=$(processes kube-controller-manager)
[ -n "$running" ] || exit 0

# shellcheck disable=SC2086 # a list of processes
if [ "$2" = pause ]; then
    setsid sh -c "sleep \"\$0\"; $kill_paused" "$3" $running </dev/null >/dev/null 2>&1 &
    kill -STOP $running
else
    sh -c "$kill_paused" sh $running
fi
