# Cordons the node, and notes the run in the same write.
. Operations/Node/node-cordon-look.sh

for _ in 1 2 3 4 5; do
    look; [ "$cordoned" = no ] || { echo "already $by"; exit 0; }
    write '{"metadata":{"resourceVersion":"'"$version"'","annotations":{"rollbook.io/cordoned-by":"'"$run"'"}},"spec":{"unschedulable":true}}' \
        && { echo cordoned; exit 0; }
done
echo 'another client keeps changing the node' >&2; exit 1
