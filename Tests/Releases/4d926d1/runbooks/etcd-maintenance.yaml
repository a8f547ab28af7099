# Defragments etcd's databases, one member at a time, followers first and the leader last, and only where it is worth it.
# If the NOSPACE alarm is raised, it also drops old revisions, defragments all members and clears the alarm.
# `rollbook plan etcd-maintenance` shows each member's size, use and share of its quota.
#
# With kubeadm, an API server uses only the etcd member on its own master. While that member is being defragmented, the load
# balancers send clients to the other masters.
format: 1
runbook: etcd-maintenance
summary: Defragment etcd where it is worth it, and recover from a full database.
inputs:
  gain:
    type: integer
    minimum: 0
    default: 100
    summary: "defragment a member only if that frees at least this many MiB; it is blocked for some seconds"
  share:
    type: percentage
    default: 20
    summary: "defragment a member only if that frees at least this percentage of its file"
  keep:
    type: integer
    minimum: 0
    default: 100
    summary: "how many of the newest revisions to keep when etcd is out of space"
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
