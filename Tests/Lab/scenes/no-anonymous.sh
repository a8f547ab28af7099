# On a master or a load balancer: `--anonymous-auth=false`, as the CIS benchmark asks. Probes and checks must then do without /readyz's 200.
manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
if [ -e $manifest ]; then
    sed -i -e 's/^\( *\)- kube-apiserver$/&\n\1- --anonymous-auth=false/' -e 's/httpGet:/tcpSocket:/' \
        -e '/path: \/\(livez\|readyz\)/d; /scheme: HTTPS/d' $manifest
    timeout 120 sh -c 'until [ "$(curl -sk -o /dev/null -w "%{http_code}" https://127.0.0.1:6443/readyz)" = 401 ]; do sleep 1; done'
else
    sed -i 's/expect status 200/expect status 200,401/' /etc/haproxy/conf.d/*.cfg
    systemctl reload haproxy
fi
