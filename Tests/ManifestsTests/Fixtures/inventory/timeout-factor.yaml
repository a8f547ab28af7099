# The factor is a whole number from 1 to 20.
format: 1
cluster: { id: lab }
ssh: { timeoutFactor: 2 }
masters:
  - { name: m1, address: 10.0.0.1, ssh: { timeoutFactor: 0 } }
  - { name: m2, address: 10.0.0.2, ssh: { timeoutFactor: 1.5 } }
  - { name: m3, address: 10.0.0.3, ssh: { timeoutFactor: 20 } }
