# Makes a bare host a member of an external etcd that Rollbook has created: `--set host=etcd2`. A member with its name and
# address leaves the list first, so that quorum never counts a dead voter and a new one together.
format: 1
runbook: etcd-host-replace
summary: Make a reinstalled or new host a member of an external etcd.
inputs:
  host:
    type: host
    among: etcd
    required: true
    summary: the bare host
stages:
  - name: Prepare the host
    on: "${inputs.host}"
    steps:
      - uses: node.prepare

  - name: Open a backup
    on: controller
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

  - name: Watch what clients notice
    purpose: preparation
    on: controller
    steps:
      - { uses: availability.measure, with: { limit: 1h } }

  - name: Remove the old member
    on: etcd
    steps:
      - { uses: etcd.member-remove, with: { member: "${inputs.host}" } }

  - name: Set the host up like the others
    on: "${inputs.host}"
    steps:
      - uses: etcd.install

  - name: Add it to the member list
    deferred: true
    on: etcd
    steps:
      - { uses: etcd.member-add, with: { member: "${inputs.host}" } }

  - name: Start it with no data
    deferred: true
    on: "${inputs.host}"
    steps:
      - uses: etcd.join

  - name: Let it vote
    deferred: true
    on: etcd
    steps:
      - { uses: etcd.member-promote, with: { member: "${inputs.host}" } }
    gate: [etcd.healthy]

  - name: Members agree
    deferred: true
    on: controller
    steps:
      - uses: etcd.compare-keyspace

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report

  # Only if its address is new.
  - name: API servers
    include: etcd-endpoints
