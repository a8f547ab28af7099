# Gives a drained node's kubelet the configuration $1, and its old one again if it does not start a pod within $2 seconds.
#
# Exits with 4 if the kubelet stays up, but started no test pod before the change either.
. Operations/NodeConfiguration/kubelet-configuration.sh
# Keep the saved copy from an interrupted attempt, unless an upgrade or an operator has changed the file since.
is_cut_off() { [ -e "$unproven/before.yaml" ] && cmp -s "$config" "$unproven/wanted.yaml"; }

remove_test_pod
if ! is_cut_off; then
    rm -rf "$unproven"
    (umask 077; mkdir -p "$unproven") || exit 1
    # A node that starts no pod now may be about to be repaired.
    image=$(pause_image)
    if runs_test_pod "$image" IfNotPresent "$2"; then echo "$image" | replace "$unproven/image" || exit 1; fi
    copy_file "$config" "$unproven/before.yaml" || exit 1
fi
printf '%s' "$1" | replace "$unproven/wanted.yaml" || exit 1

start=$(date +%s)
echo 'restarting the kubelet'
restart_with "$unproven/wanted.yaml" || go_back "the kubelet does not stay up: $(kubelet_complaint "$start")"
[ -e "$unproven/image" ] || exit 4
echo 'starting a test pod'
runs_test_pod "$(cat "$unproven/image")" IfNotPresent "$2" || go_back "a test pod does not run: $(kubelet_complaint "$start")"
