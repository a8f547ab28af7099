# Read-only: prints a pause image that this node has, if there is one. Mirrors also call it mirrored-pause or pause-amd64.
. Access/Kubernetes/runtime-client.sh
list_images | grep -E '[/-]pause(-[a-z0-9]+)?:[^<]' | head -n 1
