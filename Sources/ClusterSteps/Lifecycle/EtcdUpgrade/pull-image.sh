# Pulls the image $1, unless the host has it.
. Basics/shell-basics.sh
. Access/Kubernetes/runtime-client.sh
said=$(pull_image "$1" 2>&1) || fail "cannot pull $1: ${said##*desc = }"
