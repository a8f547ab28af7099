# Makes these units of a load balancer run with their files as they are now. A reload keeps the connections of other services.
systemctl daemon-reload || exit 1
for unit; do
    systemctl enable -q "$unit" && systemctl reload-or-restart "$unit" || exit 1
done
