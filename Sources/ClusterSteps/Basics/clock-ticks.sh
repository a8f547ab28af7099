# Sets `ticks_per_second`, the unit of the times in /proc/PID/stat. Linux fixes it at 100 on every architecture that runs Kubernetes.
# Sets: ticks_per_second
ticks_per_second=100
