# Stops the container $1 that has the host's $2 at $3, so that the kubelet starts it again with the current files.
# With $4 `wait`, the new one must come up.
#
# A change of the manifest would not do: a kubelet that cannot reach the API replaces no pod, and this one may carry the VIP.
. Basics/file-writing.sh
. Access/Kubernetes/stuck-kubelet.sh
container=$1
mounted=$3
# Do not wait for a container that was already down. Wait for a container that this script stopped, also in a later attempt.
ended=/var/lib/rollbook-host/ended-$container
# The running container still has a file that was deleted since; a new one would not.
[ -f "$2" ] || [ -n "$(ls -A -- "$2" 2>/dev/null)" ] || exit 0
# The kubelet mounts a file of each container's own folder into it, for its last message.
container_processes() {
    grep -ls "/pods/[0-9a-f]*/containers/$container/" /proc/[0-9]*/mountinfo | while read -r mounts; do
        process=${mounts%/mountinfo}
        [ ! "$process/ns/mnt" -ef /proc/self/ns/mnt ] || continue
        awk -v place="$mounted" '$5 == place { found = 1 } END { exit !found }' "$mounts" 2>/dev/null &&
            echo "${process##*/}"
    done
}
old_ones() { container_processes | grep -xF -- "$old"; }
stays_up() {
    local first
    first=$(container_processes)
    [ -n "$first" ] && sleep 5 && container_processes | grep -qxF -- "$first"
}

old=$(container_processes)
if [ -n "$old" ]; then
    within 30 systemctl is-active --quiet kubelet || fail "the kubelet does not run, and could not start $container again"
    [ "$4" != wait ] || date | replace "$ended" || exit 1
    signal_processes TERM old_ones || within 10 signal_processes 0 old_ones || within 10 signal_processes KILL old_ones ||
        fail "the container $container does not stop"
fi
[ "$4" = wait ] || exit 0
# An earlier attempt that still runs may have removed the marker.
[ -n "$old" ] || [ -e "$ended" ] || exit 0
# After several restarts, the kubelet waits up to five minutes.
within 330 stays_up || fail "the container $container does not come up: see its log in /var/log/pods"
rm -f "$ended"
