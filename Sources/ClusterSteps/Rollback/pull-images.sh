# Pulls those of the images that the host does not have.
. General/shell-basics.sh
. Node/runtime-client.sh

for wanted; do
    pull_image "$wanted" || fail "$wanted cannot be pulled"
done
