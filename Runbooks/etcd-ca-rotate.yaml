# Gives an external etcd that Rollbook has created a new authority, and all its members and API servers new keys.
#
# Its clients are known, so this takes one run. With etcd on the masters, ca-rotate includes its authority.
format: 1
runbook: etcd-ca-rotate
summary: Replace the authority of an external etcd, one host at a time.
stages:
  - name: Ready
    on: controller
    require:
      - { uses: preflight.ready, with: { checks: [time] } }
      - controlplane.ready
      - controlplane.alike
      - etcd.healthy

  - name: New authority
    on: etcd
    serial: 1
    steps:
      - { uses: ca.rotate-etcd, with: { phase: create } }

  - name: Members accept it
    on: etcd
    takeOut: [etcd]
    steps:
      - { uses: ca.rotate-etcd, with: { phase: accept } }

  - name: API servers accept and use it
    on: masters
    takeOut: [api]
    steps:
      - { uses: certificates.etcd-client, with: { after: accept } }

  - name: Members use it
    on: etcd
    serial: 1
    steps:
      - { uses: ca.rotate-etcd, with: { phase: issue } }
    gate: [etcd.healthy]

  - name: Members drop the old one
    on: etcd
    takeOut: [etcd]
    steps:
      - { uses: ca.rotate-etcd, with: { phase: drop } }

  - name: API servers drop it
    on: masters
    takeOut: [api]
    steps:
      - { uses: certificates.etcd-client, with: { after: drop } }

  - name: Delete the old key
    on: etcd
    steps:
      - { uses: ca.rotate-etcd, with: { phase: clear } }

  # One backup is enough: no phase touches etcd's data, and earlier backups have keys that open nothing any more.
  - name: Backup with the new authority
    include: nightly-backup
