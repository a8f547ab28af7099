# $1 start or stop.
systemctl "$1" keepalived
