# Has SELinux let HAProxy listen at, and connect to, any port, now and after a boot.
setsebool -P haproxy_connect_any 1
