# Cordons the node $1, and notes the run $2 in the same write.
. Operations/Node/node-cordon-look.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
node=$1
run=$2

for _ in 1 2 3 4 5; do
    read_cordon "$node"
    [ "$is_cordoned" = no ] || { echo "already $cordoned_by"; exit 0; }
    patch_node "$node" \
        '{"metadata":{"resourceVersion":"'"$node_version"'","annotations":{"rollbook.io/cordoned-by":"'"$run"'"}},"spec":{"unschedulable":true}}' \
        && { echo cordoned; exit 0; }
done
echo 'another client keeps changing the node' >&2; exit 1
