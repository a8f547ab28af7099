# A pod that has been crashing is held back for up to 5 min, even if its manifest was away meanwhile. With another label it
# is a new pod. A manifest that cannot be relabelled says so, and the caller goes on waiting: the back-off ends in time.
#
#   unpark PARKED MANIFEST            puts a manifest back, as a new pod
#   end_back_off MANIFEST COMMAND…    for one that is in place: relabels it unless the command succeeds within 5 s of
#                                     the first call
. Access/Kubernetes/manifest-editing.sh
# The label comes first, so that the kubelet sees only one pod. One that has not reached an API server would run the
# first of two, and stop it in the moment when the API is back.
unpark() {
    if ! cmp -s "$1" "$2"; then
        (relabel "$1")
        copy_file "$1" "$2" || exit 1
    fi
    rm -f -- "$(draft_of "$1")" "$1" || exit 1
}
end_back_off() {
    held=$1
    shift
    : "${held_until:=$(($(date +%s) + 5))}"
    within $((held_until - $(date +%s))) "$@" || (relabel "$held") || :
}
