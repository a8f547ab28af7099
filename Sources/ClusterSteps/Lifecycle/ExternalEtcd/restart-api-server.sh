# Restarts the API server, and the components that are down; it needs no API.
. Basics/file-writing.sh
pending=/var/lib/rollbook-host/certificates/restart
{ cat "$pending" 2>/dev/null; echo kube-apiserver; } | replace "$pending" || exit 1
. Components/Certificates/restart-pending.sh
