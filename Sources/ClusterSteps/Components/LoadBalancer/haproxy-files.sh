# Defines `haproxy_files_of PID`, which prints the files and folders that this HAProxy was started with.
haproxy_files_of() { tr '\0' '\n' 2>/dev/null <"/proc/$1/cmdline" | sed -n '/^-f$/{n;p;}'; }
