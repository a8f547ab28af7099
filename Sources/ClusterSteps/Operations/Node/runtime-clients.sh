# Read-only: the fact `host.runtime-clients`, parsed by RuntimeClients.
echo '[clients]'
for client in crictl ctr; do
    ! command -v "$client" >/dev/null 2>&1 || echo "$client"
done
echo '[end]'
