apiVersion: v1
kind: Pod
metadata:
  name: nginx-proxy
  namespace: kube-system
spec:
  hostNetwork: true
  priorityClassName: system-node-critical
  containers:
  - name: nginx-proxy
    image: lab.local/webhook:1.0
    command: [/usr/bin/haproxy, -db, -n, "1000", -f, /etc/nginx/proxy.cfg]
    volumeMounts:
    - { name: configuration, mountPath: /etc/nginx, readOnly: true }
  volumes:
  - { name: configuration, hostPath: { path: /etc/nginx } }
