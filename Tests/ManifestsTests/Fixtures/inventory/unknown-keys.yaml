# Misspelt and foreign keys, at every level.
format: 1
clusterr: {}
cluster: { id: lab, vpi: 10.0.0.9, networks: { pod: 10.1.0.0/16 } }
ssh: { users: root, hostKeyAlias: x }
masters:
  - { name: m1, address: 10.0.0.1 }
  - { name: m2, adress: 10.0.0.2 }
  - { name: m3, address: 10.0.0.3, shh: {}, SSH: {} }
paths: { etcd: /var/lib/etcd }
backup: { etcd: { form: all }, retension: {}, retention: { yearly: 3 }, ping: { uri: x } }
