# Four members of an external etcd.
format: 1
cluster: { id: ext, topology: external }
masters: [{ name: m1, address: 10.0.0.1 }]
etcd: [{ name: e1, address: 10.0.0.11 }, { name: e2, address: 10.0.0.12 }, { name: e3, address: 10.0.0.13 }, { name: e4, address: 10.0.0.14 }]
