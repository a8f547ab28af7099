# All clients of this CA are known, so one run is enough.
format: 1
runbook: etcd-ca-rotate
summary: Replace the CA of an external etcd, one host at a time.
group: certificates
useWhen: The CA of an external etcd expires soon, or its key has leaked.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. Each member and each API server restarts twice.
  A few writes can fail when a member of an external etcd stops. It takes about 8 minutes on a small cluster.
description: Makes members and API servers trust a new CA, gives them new keys, removes the old CA, and takes a backup.
prerequisites:
  - Rollbook has created this etcd.
  - All members and all masters are healthy.
instead:
  - if: etcd runs on the masters
    run: ca-rotate
examples:
  - purpose: Replace the CA.
failures:
  - code: 4
    cause: A host is left out, and would be locked out of etcd.
    fix: Bring it back, or replace it first.
  - code: 5
    cause: An API server did not work with its new files, and was rolled back.
    fix: Fix the cause, then run `rollbook resume RUN --retry STEP`.
rollback: "Not needed: etcd works in every phase. A new run continues an abandoned one."
seeAlso: Docs/Creation.md

needs: [kubeadm, manage-etcd, external-etcd-pods]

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
    compareHealth: true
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
