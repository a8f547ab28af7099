# Places that differ from kubeadm's and Debian's.
format: 1
cluster: { id: lab }
paths: { etcdData: /data/etcd, pki: /data/pki, haproxy: "/etc/haproxy/my file.cfg" }
masters:
  - { name: master1, address: 10.77.0.11 }
