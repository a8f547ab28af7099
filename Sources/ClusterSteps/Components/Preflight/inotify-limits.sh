# Read-only: the fact `host.inotify`, parsed by InotifyLimits.
echo '[limit]'; cat /proc/sys/fs/inotify/max_user_instances
echo '[used]'; timeout 3 find /proc/[0-9]*/fd -user root -lname anon_inode:inotify 2>/dev/null | wc -l
echo '[end]'
