# `$run` empty: a cordon of any run.
. Operations/Node/node-cordon-look.sh

for _ in 1 2 3 4 5; do
    look
    [ -n "$by" ] || { [ "$cordoned" = yes ] && echo kept || echo schedulable; exit 0; }
    [ -z "$run" ] || [ "$by" = "$run" ] || { echo kept; exit 0; }
    write '{"metadata":{"resourceVersion":"'"$version"'","annotations":{"rollbook.io/cordoned-by":null}},"spec":{"unschedulable":null}}' \
        && { [ "$cordoned" = yes ] && echo uncordoned || echo schedulable; exit 0; }
done
echo 'another client keeps changing the node' >&2; exit 1
