# Read-only: the fact `host.listeners`, parsed by PortListeners.
. Basics/time-limit.sh
echo '[listening]'
if command -v ss >/dev/null 2>&1; then
    limited 10 ss -Hltnp 2>/dev/null || echo "problem ss ended with $?"
else
    echo 'problem there is no ss'
fi
echo '[end]'
