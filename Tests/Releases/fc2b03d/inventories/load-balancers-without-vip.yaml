# Two load balancers, and nothing that moves between them.
format: 1
cluster: { id: lab }
masters:
  - { name: master1, address: 10.77.0.11 }
loadBalancers: [{ name: lb1, address: 10.77.0.31 }, { name: lb2, address: 10.77.0.32 }]
