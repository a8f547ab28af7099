# At every moment, every API server can read what any other writes.
#
# Source: kubernetes.io "Encrypting Confidential Data at Rest".
format: 1
runbook: encryption-rotate
summary: Encrypt Secrets with a new key, and remove the old keys.
group: certificates
useWhen: The key that encrypts Secrets in etcd is old, or has leaked.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. Each API server restarts three times, and all
  Secrets are written again. It takes about 8 minutes on a small cluster.
description: >-
  Adds a new key, and writes all encrypted objects again. Proves in a snapshot that none needs an old key, takes a backup, and
  removes the old keys.
prerequisites:
  - The cluster works, and has an encryption configuration without KMS and without wildcard resources.
instead:
  - if: Secrets are not encrypted yet
    run: control-plane-settings
examples:
  - purpose: Rotate the key.
failures:
  - code: 4
    cause: This configuration cannot be rotated.
    fix: Change what the message names.
  - code: 5
    cause: An object still needs an old key. No key was removed.
    fix: Run `rollbook abandon RUN`, and start again.
  - code: 5
    cause: An API server did not work, and was rolled back.
    fix: Run `rollbook abandon RUN`, fix the cause, and start again.
rollback: "Not needed: all data is readable at every moment."
seeAlso: Docs/Settings.md

needs: [kubeadm, manage-encryption, encryption]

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
