# shellcheck shell=sh
# On a load balancer: a second cluster shares the API's frontend, by the name that clients ask for, and its backend comes first.
# This cluster's backend still has a master called `old` in place of master3.
file=/etc/haproxy/conf.d/10-kubernetes-api.cfg
cat >/etc/haproxy/conf.d/05-staging.cfg <<'TEXT'
backend staging
    server master1 127.0.7.1:6443 check
    server old 127.0.7.2:6443 check
TEXT
sed -i 's/^    default_backend .*/    tcp-request inspect-delay 1s\
    tcp-request content accept if { req.ssl_hello_type 1 }\
    use_backend staging if { req.ssl_sni -i staging.example }\
&/' "$file"
sed -i 's/server master3 .*/server old 127.0.7.9:6443/' "$file"
systemctl reload haproxy
