# Frequent backups, kept by the hour alone.
format: 1
cluster: { id: lab }
backup:
  interval: 15m
  lockTimeout: 0s
  keepRuns: 100
  retention: { last: 0, hourly: 24, daily: 0, weekly: 0, monthly: 0 }
  verify: { level: 4, every: 1d, identity: /etc/rollbook/key.txt }
  encryption: required
  recipients: [age1qqqsyqcyq5rqwzqfpg9scrgwpugpzysnzs23v9ccrydpk8qarc0savhh7m]
  copies:
    - { name: vault, to: "ssh://backup@10.0.0.9/srv/rollbook", retention: { hourly: 6 } }
masters:
  - { name: master1, address: 10.77.0.11 }
