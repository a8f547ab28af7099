# A restore test of encrypted backups needs a key.
format: 1
cluster: { id: lab }
backup:
  encryption: required
  recipients: [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p]
  verify: { level: 4 }
masters:
  - { name: master1, address: 10.77.0.11 }
