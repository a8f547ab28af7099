format: 1
cluster: { id: prod, vip: 10.1.1.100 }
masters:
  - { name: m1, address: 10.1.1.11 }
ingress:
  - { port: 6443, nodePort: 6443 }
  - { port: 80, nodePort: 30080, check: "healthz # x" }
  - { port: 80, nodeport: 30081 }
  - { port: 80, nodePort: 30082 }
  - 443
