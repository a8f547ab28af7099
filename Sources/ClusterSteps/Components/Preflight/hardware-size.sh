# Read-only: the fact `host.hardware`, parsed by HardwareSize.
echo '[processors]'; nproc 2>/dev/null || getconf _NPROCESSORS_ONLN
echo '[memory]'; grep '^MemTotal:' /proc/meminfo
echo '[end]'
