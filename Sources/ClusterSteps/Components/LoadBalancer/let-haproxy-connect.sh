# Allows HAProxy in SELinux to listen on, and connect to, any port, now and after a reboot.
setsebool -P haproxy_connect_any 1
