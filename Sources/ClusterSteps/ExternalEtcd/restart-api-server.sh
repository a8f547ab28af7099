# Restarts the API server, and the components that are down; it needs no API.
. General/file-writing.sh
pending=/var/lib/rollbook-host/certificates/restart
{ cat "$pending" 2>/dev/null; echo kube-apiserver; } | replace "$pending" || exit 1
. Certificates/restart-pending.sh
