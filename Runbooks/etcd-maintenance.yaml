# With kubeadm, an API server uses only the etcd member on its own master. While that member is being defragmented, the load
# balancers send clients to the other masters.
format: 1
runbook: etcd-maintenance
summary: Defragment etcd, and repair a database that is full.
group: maintenance
useWhen: etcd's database has grown, or you see `database space exceeded`.
impact: >-
  No outage: clients use the other masters while a member is defragmented. With the alarm NOSPACE, old revisions are compacted.
  It takes about a minute on a small cluster.
description: >-
  Takes a backup. Defragments each member where that frees enough space, the leader last. With the alarm NOSPACE, it first
  compacts, and disarms the alarm at the end.
prerequisites:
  - All members are healthy. The alarm NOSPACE is accepted.
  - Each member has as much free disk space as its database file takes.
instead:
  - if: a member has the alarm CORRUPT
    run: etcd-member-replace
examples:
  - purpose: Show the size, use and quota of each member.
    flags: "--dry-run"
  - purpose: Defragment where that frees at least 50 MiB and a fifth of the file.
    flags: "--min-gain-mib 50"
failures:
  - code: 4
    cause: A member is down.
    fix: Bring it back first.
  - code: 5
    cause: A host has no space for the new file.
    fix: Fix the cause, then run `rollbook resume RUN --retry STEP`.
  - code: 5
    cause: The database is still too full, because the data is in use.
    fix: See what fills it with `rollbook backups inspect`. Delete that, or raise `--quota-backend-bytes`, and start again.
  - code: 14
    cause: A member was not healthy again within ten minutes.
    fix: Read its log on the host, then run `rollbook resume RUN`.
rollback: Not needed. Compacted revisions cannot be brought back.
seeAlso: Docs/Etcd.md

needs: [kubeadm]

inputs:
  gain:
    type: integer
    minimum: 0
    default: 100
    flag: min-gain-mib
    summary: Defragment a member only if that frees at least this many MiB.
  share:
    type: percentage
    default: 20
    flag: min-gain-percent
    summary: Defragment a member only if that frees at least this share of its file.
  keep:
    type: integer
    minimum: 0
    default: 100
    flag: keep-revisions
    summary: How many of the newest revisions to keep when etcd is out of space.

stages:
  # Every member must be healthy, apart from missing space: while one is blocked, quorum depends on the others.
  - name: Ready
    on: controller
    require:
      - { uses: etcd.healthy, with: { spaceAlarm: true } }
    steps:
      - uses: backup.open

  - name: Snapshot before any change
    on: etcd
    steps:
      - uses: etcd.snapshot

  - name: Keep it
    on: controller
    steps:
      - uses: backup.publish

  - name: Drop old revisions if out of space
    on: etcd
    serial: 1
    steps:
      - { uses: etcd.compact, with: { keep: "${inputs.keep}" } }

  # The control plane is not waited for: while etcd is out of space, it cannot renew its leases.
  - name: Followers
    on: etcd
    takeOut: [{ api: { gate: false } }]
    steps:
      - uses: etcd.defragment
        with: { role: followers, gain: "${inputs.gain}", share: "${inputs.share}" }
    gate:
      - { uses: etcd.healthy, with: { spaceAlarm: true } }

  - name: Leader, after handing over leadership
    on: etcd
    takeOut: [{ api: { gate: false } }]
    steps:
      - uses: etcd.defragment
        with: { role: leader, gain: "${inputs.gain}", share: "${inputs.share}" }
    gate:
      - { uses: etcd.healthy, with: { spaceAlarm: true } }

  - name: Clear the alarm
    on: etcd
    serial: 1
    steps:
      - uses: etcd.disarm

  - name: Members agree
    on: controller
    steps:
      - uses: etcd.compare-keyspace
    gate: [etcd.healthy]
