# Further places for backups: a folder on another host, and a remote of rclone.
format: 1
cluster: { id: lab }
ssh: { user: ops, identityFile: keys/ops, jump: [master1] }
backup:
  encryption: required
  recipients: [age1qqqsyqcyq5rqwzqfpg9scrgwpugpzysnzs23v9ccrydpk8qarc0savhh7m]
  copies:
    - name: vault
      to: ssh://backup@vault.example:2222/srv/rollbook
      ssh: { identityFile: keys/vault, jump: [] }
    - { name: near, to: "ssh://10.77.0.9/srv/rollbook" }
    - name: offsite
      to: "rclone:offsite:bucket/rollbook"
      rcloneConfig: rclone.conf
      retention: { last: 30, daily: 0, weekly: 0, monthly: 24 }
masters:
  - { name: master1, address: 10.77.0.11 }
