# Every key of the backup policy.
format: 1
cluster: { id: lab }
backup:
  etcd: { from: one }
  encryption: required
  recipients:
    - age1qqqsyqcyq5rqwzqfpg9scrgwpugpzysnzs23v9ccrydpk8qarc0savhh7m
    - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f ops@example
  recipientsFile: recipients.txt
  whenDegraded: refuse
  interval: 12h
  retention: { last: 0, daily: 1, weekly: 0, monthly: 0, minGood: 1 }
  metricsFile: /var/lib/node_exporter/rollbook.prom
  ping: { url: "https://hc.example/ping/0f2a" }
masters:
  - { name: master1, address: 10.77.0.11 }
