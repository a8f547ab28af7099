# Read-only: defines `kubelet_property NAME`, a property of the kubelet's unit, and `kubelet_program`, the binary that it starts.
. Basics/time-limit.sh
kubelet_property() { limited 10 systemctl show kubelet --value -p "$1" 2>/dev/null; }
kubelet_program() { kubelet_property ExecStart | sed -n 's/^{ path=\([^ ]*\) .*/\1/p' | tail -n 1; }
