# Two masters are worse than one.
format: 1
cluster: { id: lab }
masters:
  - { name: m1, address: 10.0.0.1 }
  - { name: m2, address: 10.0.0.2 }
