# The kubelet delays a crashing pod for up to 5 min, even if its manifest was moved away meanwhile. A changed label makes it a new pod. If a
# manifest cannot be relabelled, an error is printed and the caller keeps waiting, because the back-off ends eventually.
#
#   unpark PARKED MANIFEST            puts a manifest back, as a new pod
#   end_back_off MANIFEST COMMAND…    for one that is in place: relabels it unless the command succeeds within 5 s of
#                                     the first call
# Reads: date held_until
. Access/Kubernetes/manifest-editing.sh
# Relabel first, so that the kubelet sees only one pod. A kubelet that has not reached an API server would run the first of two pods, and
# stop it as soon as the API is back.
unpark() {
    if ! cmp -s "$1" "$2"; then
        (relabel "$1")
        copy_file "$1" "$2" || exit 1
    fi
    rm -f -- "$(draft_of "$1")" "$1" || exit 1
}
end_back_off() {
    local held
    held=$1
    shift
    : "${held_until:=$(($(date +%s) + 5))}"
    within $((held_until - $(date +%s))) "$@" || (relabel "$held") || :
}
