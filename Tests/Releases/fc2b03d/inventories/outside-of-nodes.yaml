# Behind NAT the address to connect to is not the address the cluster knows.
format: 1
cluster: { id: nat, networks: { nodes: 10.77.0.0/24 } }
masters:
  - { name: m1, address: 203.0.113.1 }
  - { name: m2, address: 203.0.113.2, clusterAddress: 10.77.0.12 }
  - { name: m3, address: 203.0.113.3, clusterAddress: 10.78.0.13 }
