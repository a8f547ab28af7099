# Hops bring their own hops; the hosts of the common list use only what stands before them.
format: 1
cluster: { id: hops }
ssh: { user: root, jump: [edge, inner] }
masters:
  - { name: m1, address: 10.0.0.1 }
  - { name: m2, address: 10.0.0.2, ssh: { jump: [] } }
  - { name: m3, address: 10.0.0.3, ssh: { jump: [deep] } }
workers:
  - { name: deep, address: 10.0.0.4, ssh: { jump: [inner], port: 2022, user: deepuser } }
loadBalancers:
  - { name: edge, address: 10.0.0.8 }
  - { name: inner, address: 10.0.0.9 }
