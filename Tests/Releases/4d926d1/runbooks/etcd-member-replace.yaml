# Removes a broken etcd member from the cluster and adds it again with no data, on the same host: `--set host=master2`.
# The order is the one that etcd recommends (remove first, then add as a learner), so quorum never needs more voters than are
# alive. The member list is changed through the first healthy one of the other members.
format: 1
runbook: etcd-member-replace
summary: Replace an etcd member whose data, disk or host was lost, while the others keep serving.
inputs:
  host:
    type: host
    among: masters:workers:etcd
    formerly: member
    required: true
    summary: the host whose etcd member is replaced
  reason:
    type: choice
    choices: [dead, bad-disk, new-host]
    required: true
    summary: "dead: its etcd does not work; bad-disk: replace it even if it works; new-host: it has no data"
stages:
  # The others have quorum and are healthy, no other change is under way, and the member matches the inventory.
  - name: Ready
    on: controller
    require:
      - { uses: etcd.replaceable, with: { member: "${inputs.host}", reason: "${inputs.reason}" } }
      # Find what would keep the new member from starting before the old one is removed.
      - { uses: preflight.ready, with: { on: "${inputs.host}", checks: [certificates, disk, identity, time] } }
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
      - { uses: availability.measure, with: { except: "${inputs.host}", limit: 1h } }

  # Its API server uses only this etcd member. If that is dead, it cannot serve clients, whatever its /readyz says.
  - name: Take it out of the load balancers
    on: "${inputs.host}"
    steps:
      - { uses: loadBalancer.drain-backend, with: { others: 1, required: false } }

  - name: Stop it
    on: "${inputs.host}"
    steps:
      - uses: etcd.move-leader
      - uses: etcd.park

  - name: Remove it from the member list
    on: etcd
    steps:
      - { uses: etcd.member-remove, with: { member: "${inputs.host}" } }

  - name: Move the old data aside
    on: "${inputs.host}"
    steps:
      - uses: etcd.set-aside

  - name: Add it to the member list
    on: etcd
    steps:
      - { uses: etcd.member-add, with: { member: "${inputs.host}" } }

  - name: Start it with no data
    on: "${inputs.host}"
    steps:
      - uses: etcd.join

  - name: Let it vote
    on: etcd
    steps:
      - { uses: etcd.member-promote, with: { member: "${inputs.host}" } }
    gate: [etcd.healthy]

  - name: Members agree
    on: controller
    steps:
      - uses: etcd.compare-keyspace

  # After a long outage, its kubelet waits up to five minutes before it starts the API server again.
  - name: Put it back into the load balancers
    on: "${inputs.host}"
    steps:
      - { uses: loadBalancer.enable-backend, with: { timeout: 10m, required: false } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
