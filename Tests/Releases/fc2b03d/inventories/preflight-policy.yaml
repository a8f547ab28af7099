# What is wanted of checks.
format: 1
cluster: { id: prod }
masters:
  - { name: master1, address: 10.1.1.101 }
preflight:
  swap: { severity: warn }
  sysctl: { fix: false }
