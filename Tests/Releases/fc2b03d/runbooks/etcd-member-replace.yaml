# Takes a bad etcd member out of the cluster and puts it back from nothing, on the host it was on: `--set member=master2`.
# The order is etcd's own (remove first, then add as a learner): at no point are more voters needed than are alive. What is
# done on the member's host is done there; the member list is changed through the first healthy one of the others.
format: 1
runbook: etcd-member-replace
summary: Replace an etcd member whose data, disk or host was lost, while the others serve.
inputs:
  member:
    type: string
    required: true
    summary: the host whose etcd member is replaced
  reason:
    type: choice
    choices: [dead, bad-disk, new-host]
    required: true
    summary: "dead: its etcd does not work; bad-disk: replaced even if it works; new-host: it has no data"
stages:
  # Quorum without it, all others healthy, no other change under way, and the member is who the inventory says.
  - name: Ready
    on: controller
    require:
      - { uses: etcd.replaceable, with: { member: "${inputs.member}", reason: "${inputs.reason}" } }
      # What would keep the new member from starting is found before the old one is gone.
      - { uses: preflight.ready, with: { on: "${inputs.member}", checks: [certificates, disk, identity, time] } }
    steps:
      - uses: backup.open

  - name: Snapshot before any change
    on: etcd
    steps:
      - { uses: etcd.snapshot, with: { except: "${inputs.member}" } }

  - name: Keep it
    on: controller
    steps:
      - uses: backup.publish

  - name: Take it down
    on: "${inputs.member}"
    steps:
      - uses: etcd.move-leader
      - uses: etcd.park

  - name: Off the member list
    on: etcd
    steps:
      - { uses: etcd.member-remove, with: { member: "${inputs.member}" } }

  - name: Old data aside
    on: "${inputs.member}"
    steps:
      - uses: etcd.set-aside

  - name: On the member list, as a learner
    on: etcd
    steps:
      - { uses: etcd.member-add, with: { member: "${inputs.member}" } }

  - name: Start it from nothing
    on: "${inputs.member}"
    steps:
      - uses: etcd.join

  - name: Let it vote
    on: etcd
    steps:
      - { uses: etcd.member-promote, with: { member: "${inputs.member}" } }
    gate: [etcd.healthy]

  - name: Members agree
    on: controller
    steps:
      - uses: etcd.compare-keyspace
