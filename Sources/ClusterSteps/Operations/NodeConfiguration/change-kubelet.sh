# Gives a drained node's kubelet the configuration $1, and its old one again if it does not start a pod within $2 seconds.
#
# The outcome is `untested` if the kubelet stays up, but started no test pod before the change either.
. Operations/NodeConfiguration/kubelet-configuration.sh
open_kubelet_change

remove_test_pod
# Keep the saved copy from an interrupted attempt, unless an upgrade or an operator has changed the file since.
if [ ! -s "$staged/old$kubelet_config" ] || ! is_as_written "$kubelet_config"; then
    discard_change || exit 1
    (umask 077; mkdir -p "$staged") || exit 1
    # A node that starts no pod now may be about to be repaired.
    image=$(pause_image)
    if runs_test_pod "$image" IfNotPresent "$2"; then echo "$image" | replace "$staged/image" || exit 1; fi
fi
printf '%s' "$1" | stage "$kubelet_config" 644 || exit 1

start=$(date +%s)
echo 'restarting the kubelet'
restart_with new || roll_back "the kubelet does not stay up: $(kubelet_complaint "$start")"
[ -e "$staged/image" ] || end_as untested
echo 'starting a test pod'
runs_test_pod "$(cat "$staged/image")" IfNotPresent "$2" || roll_back "a test pod does not run: $(kubelet_complaint "$start")"
