# Replaces the key that encrypts Secrets in etcd. At every moment, every API server can read what any other writes.
#
# Source: kubernetes.io "Encrypting Confidential Data at Rest".
format: 1
runbook: encryption-rotate
summary: Encrypt Secrets with a new key, prove it in a snapshot, and remove the old keys.
stages:
  - name: Ready
    on: controller
    require: [controlplane.ready, controlplane.alike, etcd.healthy]

  - name: Read with the new key
    on: masters
    takeOut: [api]
    steps:
      - { uses: encryption.rotate, with: { phase: read } }

  - name: Write with it
    on: masters
    takeOut: [api]
    steps:
      - { uses: encryption.rotate, with: { phase: write } }

  - name: Write everything again
    on: masters[0]
    steps:
      - uses: encryption.rewrite

  - name: Prove it
    on: etcd[0]
    steps:
      - uses: encryption.prove

  - name: Backup with old and new keys
    include: nightly-backup

  - name: Remove the old keys
    on: masters
    takeOut: [api]
    steps:
      - { uses: encryption.rotate, with: { phase: drop } }
