# Makes these units of a load balancer run with their current files. A reload keeps the connections of other services.
systemctl daemon-reload || exit 1
# A proxy that binds the VIP needs this setting on a host without the VIP, and the setting's file may have only just been restored.
[ "$(cat /proc/sys/net/ipv4/ip_nonlocal_bind)" = 1 ] || sysctl --quiet --system --pattern ip_nonlocal_bind
for unit; do
    systemctl enable -q "$unit" && systemctl reload-or-restart "$unit" || exit 1
done
