format: 1
runbook: nightly-backup
summary: Back up etcd and the configuration of masters and load balancers.
report: backup
group: backup
useWhen: Every night, and before any risky change.
impact: >-
  No host is changed, and clients notice nothing. The data in volumes is not in the backup. It takes seconds for a small
  database.
description: >-
  Streams a snapshot of each etcd member to this machine, reads every page of it, and compares the members. Collects the
  configuration files, and the binaries of a new version. Publishes everything as one backup, or nothing. Then tests and copies
  the backup, and removes old ones, as `backup:` in the inventory says.
prerequisites:
  - etcd has quorum and a leader. Without a leader, a snapshot could be out of date.
  - This machine has space for one more backup, and `age` if backups are encrypted.
instead:
  - if: etcd has lost quorum, and one member still answers
    run: etcd-save-member
examples:
  - purpose: Take a backup now.
  - purpose: Take a backup from a script.
    flags: "--yes --quiet"
failures:
  - code: 13
    cause: An etcd member or a load balancer is down. The backup was published as degraded or partial, and does not count as good.
    fix: Repair the host, then take a new backup.
  - code: 13
    cause: etcd has lost data since the newest good backup. The new backup is degraded, so that it does not replace that one.
    fix: Run `rollbook health`. If you have replaced the cluster or its data on purpose, add `--accept-lost-data` once.
  - code: 4
    cause: >-
      etcd has no leader, has an alarm other than NOSPACE, or is split into two clusters. Or a member is down, and the inventory
      has `whenDegraded: refuse`.
    fix: Run `rollbook health`.
  - code: 4
    cause: etcd is 3.5.0 to 3.5.2, which can corrupt data.
    fix: Upgrade etcd.
  - code: [3, 4]
    cause: The inventory asks for encryption, and `age` or a recipient is missing.
    fix: Install `age`, or add a recipient. Rollbook never falls back to plain text.
  - code: 9
    cause: The members have different keys, or a snapshot is damaged.
    fix: Find the member with `rollbook backups list`, and replace it with `etcd-member-replace`.
  - code: [10, 11]
    cause: The login failed, or a host key has changed.
    fix: Run `rollbook hosts scan`.
  - code: 12
    cause: The disk of this machine is full or failing.
    fix: Free space. Earlier backups are unchanged.
rollback: Not needed.
seeAlso: Docs/Backups.md

inputs:
  acceptLostData:
    type: boolean
    default: false
    summary: Count the backup as good, although etcd has other or older data than the newest good backup.

stages:
  # Without a leader or quorum, a snapshot would succeed but be stale, so this is checked first.
  - name: Ready
    on: controller
    require: [etcd.snapshot-ready]
    steps:
      - uses: backup.open

  - name: etcd snapshots
    on: etcd
    parallel: true
    onFailure: continue
    steps:
      - uses: etcd.snapshot

  # Finds a member with different keys now, rather than during a restore.
  - name: Members agree
    on: controller
    onFailure: continue
    steps:
      - uses: etcd.compare-keyspace

  # After the snapshots, so that the files have every encryption key that these need.
  - name: Control plane files
    withPrevious: true
    on: masters
    parallel: true
    onFailure: continue
    steps:
      - uses: files.collect
        with: { set: control-plane }

  # Nothing to do if etcd runs on the masters: their archive includes its files.
  - name: etcd files
    withPrevious: true
    on: etcd
    parallel: true
    onFailure: continue
    steps:
      - uses: files.collect
        with: { set: etcd }

  - name: Load balancer files
    withPrevious: true
    on: loadBalancers
    parallel: true
    onFailure: continue
    steps:
      - uses: files.collect
        with: { set: load-balancer }

  # With them, restores and their tests need no etcd on the controller, and no host.
  - name: The cluster's binaries
    on: controller
    onFailure: continue
    steps:
      - uses: programs.keep

  - name: Publish
    on: controller
    steps:
      - { uses: backup.publish, with: { acceptLostData: "${inputs.acceptLostData}" } }

  - name: Restore test
    on: controller
    onFailure: continue
    steps:
      # Every night: could this controller restore the backup, and could the masters be rebuilt from it?
      - uses: backup.check-recovery
      # Nothing to do unless the inventory has `backup.verify`. If this fails, no older backup is removed, here or elsewhere.
      - uses: backup.verify

  # Comes before retention, so that a place that was down for some nights still gets the backups it missed.
  - name: Copies elsewhere
    on: controller
    onFailure: continue
    steps:
      - uses: backup.copy

  - name: Retention
    on: controller
    onFailure: continue
    steps:
      - uses: backup.retain
