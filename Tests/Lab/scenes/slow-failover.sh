# On a load balancer: the check that many guides have. It can never succeed, and its weight is too small to move the VIP.
sed -i '/^vrrp_script/,/^}/c vrrp_script chk_haproxy {\n script "/bin/kill -0 `cat /var/run/haproxy.pid`"\n interval 2\n weight 2\n fall 3\n rise 2\n}' \
    /etc/keepalived/keepalived.conf
sed -i 's/inter 2s downinter 2s/inter 10s downinter 5s/' /etc/haproxy/conf.d/*.cfg
systemctl reload keepalived haproxy
