format: 1
runbook: restore-rehearsal
summary: Test that a backup can be restored, without an outage.
group: backup
useWhen: Every week, to know that `etcd-restore` will work when you need it.
impact: Clients notice nothing. Each etcd host holds a temporary copy of the data. It takes about a minute on a small cluster.
description: >-
  Does all that `etcd-restore` does before its outage, on the real hosts, and cleans up. Lets Kubernetes read the backup.
  Reports what a restore would lose now, and how long its outage would be.
prerequisites:
  - All masters and etcd hosts answer.
  - This machine has `bubblewrap`.
examples:
  - purpose: Test the newest good backup.
  - purpose: Test an encrypted backup.
    flags: "--identity /root/backup-key.txt"
failures:
  - code: [4, 10, 12]
    cause: A real restore would be refused, or would lack space.
    fix: Do what the message says, before you need the restore.
  - code: 9
    cause: The backup cannot be restored, or Kubernetes cannot read it.
    fix: Take a new backup, and test that one.
rollback: Not needed. Nothing stays on the hosts.
seeAlso: Docs/Recovery.md

inputs:
  backup:
    shared: true
  identity:
    shared: true

stages:
  - name: Prove the backup
    on: controller
    steps:
      - uses: restore.open
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rehearsal: true }

  - name: Nothing would refuse the outage
    on: masters:etcd:loadBalancers
    steps:
      - uses: restore.rehearse-outage
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}" }

  # One member at a time, so that a slow disk never holds up a quorum.
  - name: Send each member its data
    on: etcd
    serial: 1
    steps:
      - uses: etcd.prepare-data
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rehearsal: true }

  - name: Loss and outage
    on: controller
    steps:
      - uses: restore.report-rehearsal
        with: { identity: "${inputs.identity}" }
