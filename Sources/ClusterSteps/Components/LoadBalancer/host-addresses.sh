# $1 the configuration of keepalived.
. Components/LoadBalancer/balancing-process.sh

echo '[addresses]'
if command -v ip >/dev/null 2>&1; then
    ip -o addr show | while read -r _ link _ address _; do echo "$link $address"; done
else
    echo 'no ip'
fi
echo '[keepalived]'
active=$(systemctl is-active keepalived 2>/dev/null)
enabled=$(systemctl is-enabled keepalived 2>/dev/null)
echo "keepalived ${active:-none} ${enabled:-none}"
echo '[configured]'; [ -s "$1" ] && echo yes
echo '[processes]'; balancing
echo '[end]'
