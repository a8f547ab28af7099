# shellcheck shell=sh
# $1 on or off: a web server on each worker, a backend of them on each load balancer, and a client on a master.
unit() { # NAME COMMAND
    printf '[Service]\nExecStart=%s\n' "$2" >"/run/systemd/system/$1.service"
    systemctl daemon-reload
}
backend=/etc/haproxy/conf.d/20-ingress.cfg
net=$(hostname -I | cut -d' ' -f1 | cut -d. -f1-3)

case $1:$(hostname) in
on:worker*)
    mkdir -p /run/empty
    unit lab-ingress '/usr/bin/python3 -m http.server -d /run/empty 8081'
    systemctl start lab-ingress
    until curl -sf -o /dev/null http://127.0.0.1:8081/; do sleep 0.2; done
    ;;
on:master*)
    cat >/run/ingress-client <<TEXT
while sleep 0.2; do curl -s -o /dev/null -m 20 -w '%{http_code}\n' http://$net.100:8080/; done >>/run/ingress.log
TEXT
    unit lab-ingress-client '/bin/sh /run/ingress-client'
    ;;
on:lb*)
    cat >"$backend" <<TEXT
listen ingress
    bind *:8080
    mode http
    retries 0
    default-server check inter 2s fall 2 rise 1
    server worker1 $net.21:8081
    server worker2 $net.22:8081
TEXT
    systemctl restart haproxy
    ;;
off:lb*)
    rm "$backend"
    systemctl restart haproxy
    ;;
off:*)
    systemctl stop 'lab-ingress*'
    rm /run/systemd/system/lab-ingress*
    systemctl daemon-reload
    ;;
esac
