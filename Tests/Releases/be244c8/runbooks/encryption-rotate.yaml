# Replaces the key that encrypts Secrets in etcd. At every moment, every API server can read what any other writes.
#
# Source: kubernetes.io "Encrypting Confidential Data at Rest".
format: 1
runbook: encryption-rotate
summary: Encrypt Secrets with a new key, prove it in a snapshot, and remove the old keys.
stages:
  - name: Ready
    on: controller
    require: [controlplane.ready, etcd.healthy]

  - name: Read with the new key
    on: masters
    serial: 1
    steps:
      - { uses: loadBalancer.drain-backend, with: { required: false } }
      - { uses: encryption.rotate, with: { phase: read } }
      - { uses: loadBalancer.enable-backend, with: { required: false } }

  - name: Write with it
    on: masters
    serial: 1
    steps:
      - { uses: loadBalancer.drain-backend, with: { required: false } }
      - { uses: encryption.rotate, with: { phase: write } }
      - { uses: loadBalancer.enable-backend, with: { required: false } }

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
    serial: 1
    steps:
      - { uses: loadBalancer.drain-backend, with: { required: false } }
      - { uses: encryption.rotate, with: { phase: drop } }
      - { uses: loadBalancer.enable-backend, with: { required: false } }

  - name: All is well
    on: controller
    require: [controlplane.ready]
