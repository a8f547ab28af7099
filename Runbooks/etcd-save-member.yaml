format: 1
runbook: etcd-save-member
summary: Save the data of one etcd member as a backup, even without quorum.
group: recovery
useWhen: etcd has lost quorum for good, and one member still answers. Its data is newer than your last backup.
impact: No host is changed. It takes seconds for a small database.
description: >-
  Saves a snapshot of the member, and its host's configuration, as a backup. Restore that backup with `etcd-restore`; `rollbook
  health` prints the command. The backup is marked as degraded, so `latest` does not select it.
prerequisites:
  - The member's process answers.
instead:
  - if: etcd has quorum
    run: nightly-backup
examples:
  - purpose: Save the member on master1.
    flags: "--host master1"
failures:
  - code: [4, 5]
    cause: The member does not answer.
    fix: Try another member. If none answers, restore the last backup with `etcd-restore`.
rollback: Not needed.
seeAlso: Docs/Emergencies.md

inputs:
  host:
    type: hosts
    among: masters:workers:etcd
    formerly: member
    required: true
    summary: The host of the member.

stages:
  - name: New backup set
    on: controller
    steps:
      - uses: backup.open

  - name: Snapshot of the member
    on: "${inputs.host}"
    steps:
      - { uses: etcd.snapshot, with: { withoutQuorum: true } }

  # This may be the last host that has them.
  - name: Configuration files
    on: "${inputs.host}"
    onFailure: continue
    steps:
      - { uses: files.collect, with: { set: control-plane } }
      - { uses: files.collect, with: { set: etcd } }

  # The set records what was wrong with etcd, and retention does not count it as a good one.
  - name: Keep it
    on: controller
    steps:
      - uses: backup.publish
