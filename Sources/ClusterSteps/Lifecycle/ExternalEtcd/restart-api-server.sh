# Restarts the API server, and the components that are down; it needs no API. $2 the folder of kubernetes.
. Basics/file-writing.sh
. Components/Certificates/pending-restarts.sh
kubernetes=$2
{ cat "$pending_restarts" 2>/dev/null; echo kube-apiserver; } | replace "$pending_restarts" || exit 1
restart_pending
