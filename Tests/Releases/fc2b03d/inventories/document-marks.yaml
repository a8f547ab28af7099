# A start mark and an end mark are harmless.
---
format: 1
cluster: { id: lab }
masters:
  - { name: master1, address: 10.77.0.11 }
...
