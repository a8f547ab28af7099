# Mistakes in the keys for frequent backups.
format: 1
cluster: { id: lab }
backup:
  lockTimeout: 10
  keepRuns: 0
  retention: { hourly: -1 }
  verify: { every: 24h }
masters:
  - { name: master1, address: 10.77.0.11 }
