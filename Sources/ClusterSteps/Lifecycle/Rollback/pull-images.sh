# Pulls those of the images that the host does not have.
. Basics/shell-basics.sh
. Access/Kubernetes/runtime-client.sh

for wanted; do
    pull_image "$wanted" || fail "$wanted cannot be pulled"
done
