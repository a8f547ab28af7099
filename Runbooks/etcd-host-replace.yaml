# A member with the same name and address leaves the list first, so that quorum never counts a dead voter and a new one together.
format: 1
runbook: etcd-host-replace
summary: Replace a lost host of an external etcd.
group: recovery
useWhen: A host of an external etcd was reinstalled, or is new.
impact: >-
  No outage, and no data is lost. If the address is new, the API servers restart one at a time. It takes about 2 minutes on a
  small cluster.
description: >-
  Prepares the host, takes a snapshot, and removes an old member with the same name and address. Sets the host up like the other
  members, adds it, and updates the API servers. Take a backup afterwards, because the one of this run lacks the new member.
prerequisites:
  - Rollbook has created this etcd.
  - The other members are healthy.
instead:
  - if: the host still has etcd, and only its data is lost
    run: etcd-member-replace
examples:
  - purpose: Replace etcd2.
    flags: "--host etcd2"
failures:
  - code: 4
    cause: The host has a member, or the data of one.
    fix: Use `etcd-member-replace`. If an abandoned run has added the member, use `etcd-endpoints`.
  - code: 4
    cause: The old member is listed with another address.
    fix: Run `etcd-member-remove` with the old inventory first.
rollback: "`rollbook abandon RUN` removes a member that never started."
seeAlso: Docs/Creation.md

needs: [kubeadm, manage-etcd, external-etcd-pods]

inputs:
  host:
    type: host
    among: etcd
    required: true
    summary: The new or reinstalled host.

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
