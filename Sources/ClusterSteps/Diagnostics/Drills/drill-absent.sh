# Read-only: fails while a drill has a fault on this host.
[ ! -e /etc/systemd/system/rollbook-drill.timer ] || { echo 'the fault of another drill has not healed yet' >&2; exit 1; }
