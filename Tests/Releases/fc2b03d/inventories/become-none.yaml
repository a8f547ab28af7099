# Somebody who is not root and does not become root.
format: 1
cluster: { id: lab }
ssh: { user: ops, become: none }
masters:
  - { name: master1, address: 10.77.0.11 }
