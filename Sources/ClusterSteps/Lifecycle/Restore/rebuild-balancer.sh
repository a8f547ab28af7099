# Makes these units of a load balancer run with their files as they are now. A reload keeps the connections of other services.
systemctl daemon-reload || exit 1
# A proxy that binds the VIP needs this where the VIP is not, and its file may have come only now.
[ "$(cat /proc/sys/net/ipv4/ip_nonlocal_bind)" = 1 ] || sysctl --quiet --system --pattern ip_nonlocal_bind
for unit; do
    systemctl enable -q "$unit" && systemctl reload-or-restart "$unit" || exit 1
done
