# Uncordons the node $1 if the run $2 has cordoned it; with an empty $2, if any run has.
. Operations/Node/node-cordon-look.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
node=$1
run=$2

for _ in 1 2 3 4 5; do
    read_cordon "$node"
    [ -n "$cordoned_by" ] || { [ "$is_cordoned" = yes ] && echo kept || echo schedulable; exit 0; }
    [ -z "$run" ] || [ "$cordoned_by" = "$run" ] || { echo kept; exit 0; }
    patch_node "$node" \
        '{"metadata":{"resourceVersion":"'"$node_version"'","annotations":{"rollbook.io/cordoned-by":null}},"spec":{"unschedulable":null}}' \
        && { [ "$is_cordoned" = yes ] && echo uncordoned || echo schedulable; exit 0; }
done
echo 'another client keeps changing the node' >&2; exit 1
