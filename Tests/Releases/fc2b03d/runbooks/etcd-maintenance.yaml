# Gives free pages of etcd's databases back, followers first and the leader last, one at a time and only where it pays; and gets
# etcd out of the alarm NOSPACE (old revisions dropped, all members defragmented, the alarm taken away), where it is raised.
# `rollbook plan etcd-maintenance` tells every member's size, use and share of its quota.
format: 1
runbook: etcd-maintenance
summary: Defragment etcd where it pays, and recover from a full database.
inputs:
  gain:
    type: integer
    default: 100
    summary: "least gain in MiB for which a member is blocked for some seconds"
  share:
    type: integer
    default: 20
    summary: "least gain in percent of the file"
  keep:
    type: integer
    default: 100
    summary: "newest revisions that are kept when etcd is out of space"
stages:
  # Every member must be well but for missing space: the one that is blocked is as good as lost meanwhile.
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

  - name: Out of space, drop old revisions
    on: etcd
    serial: 1
    steps:
      - { uses: etcd.compact, with: { keep: "${inputs.keep}" } }

  - name: Followers
    on: etcd
    serial: 1
    steps:
      - uses: etcd.defragment
        with: { role: followers, gain: "${inputs.gain}", share: "${inputs.share}" }
    gate:
      - { uses: etcd.healthy, with: { spaceAlarm: true } }

  - name: Leader, after it handed leadership over
    on: etcd
    serial: 1
    steps:
      - uses: etcd.defragment
        with: { role: leader, gain: "${inputs.gain}", share: "${inputs.share}" }
    gate:
      - { uses: etcd.healthy, with: { spaceAlarm: true } }

  - name: Alarm away
    on: etcd
    serial: 1
    steps:
      - uses: etcd.disarm

  - name: Members agree
    on: controller
    steps:
      - uses: etcd.compare-keyspace
    gate: [etcd.healthy]
