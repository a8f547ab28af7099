format: 1
cluster: { id: prod, vip: 10.1.1.100 }
masters:
  - { name: m1, address: 10.1.1.11 }
loadBalancers:
  - { name: lb1, address: 10.1.1.31 }
  - { name: lb2, address: 10.1.1.32 }
ingress:
  - { port: 80, nodePort: 30080, check: /healthz }
  - { port: 443, nodePort: 30443, check: /healthz, checkPort: 32000, proxyProtocol: true }
