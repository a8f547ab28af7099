format: 1
runbook: etcd-member-remove
summary: Remove the etcd member of a lost host from the member list.
group: recovery
useWhen: An etcd host is lost or was reinstalled, and you cannot replace it yet.
impact: No outage, and no data is lost. etcd has one member fewer afterwards. It takes less than a minute.
description: Takes a backup from the other members, and removes the member, so that it no longer counts for quorum.
prerequisites:
  - The host does not answer, or has no etcd.
  - All other members are healthy voters.
instead:
  - if: the host answers, and still has etcd
    run: etcd-member-replace
  - if: you have a reinstalled or new host for this master
    run: master-replace
examples:
  - purpose: Remove the member of master2.
    flags: "--host master2"
failures:
  - code: 4
    cause: Another member is not healthy, so quorum is at risk.
    fix: Repair that member first.
rollback: None. When the host is back, add it again with `etcd-member-replace`. Until then, its old etcd cannot join.
seeAlso: Docs/Etcd.md

compareHealth: true

inputs:
  host:
    type: host
    among: masters:workers:etcd
    formerly: member
    removesHost: true
    required: true
    summary: The host that is lost.

stages:
  - name: Ready
    on: controller
    require:
      - { uses: etcd.removable, with: { member: "${inputs.host}" } }
    steps:
      - uses: backup.open

  - name: Snapshot before any change
    on: etcd
    steps:
      - { uses: etcd.snapshot, with: { except: "${inputs.host}" } }

  - name: Keep it
    on: controller
    steps:
      - uses: backup.publish

  - name: Remove it from the member list
    on: etcd
    steps:
      - { uses: etcd.member-remove, with: { member: "${inputs.host}" } }
