# The least an inventory needs; everything else has a default.
format: 1
cluster: { id: lab }
masters:
  - { name: master1, address: 10.77.0.11 }
