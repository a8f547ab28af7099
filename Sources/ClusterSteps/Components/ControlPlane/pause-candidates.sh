# Keeps this master's controller manager or scheduler from leading. $1 kubeadm's folder, $2 the components, then `pause SECONDS`, or
# `restart` to end that early.
#
# A paused process is killed, never continued: a leader would go on working until it noticed that the lease is gone. The kubelet starts
# it again. If no `restart` comes, a timer does the same.
. Access/Kubernetes/static-pod.sh
kubernetes=$1
kill_paused='for id; do if grep -Eqs "^$id [(]kube-(controller|scheduler)[)] T " "/proc/$id/stat"; then kill -KILL "$id"; fi; done'
running=$(for program in $2; do processes "$program"; done)
[ -n "$running" ] || exit 0

# shellcheck disable=SC2086 # a list of processes
if [ "$3" = pause ]; then
    setsid sh -c "sleep \"\$0\"; $kill_paused" "$4" $running </dev/null >/dev/null 2>&1 &
    kill -STOP $running
else
    sh -c "$kill_paused" sh $running
fi
