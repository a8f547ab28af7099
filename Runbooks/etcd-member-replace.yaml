# The order is the one that etcd recommends (remove first, then add as a learner), so quorum never needs more voters than are
# alive. The member list is changed through the first healthy one of the other members.
format: 1
runbook: etcd-member-replace
summary: Replace an etcd member that has lost its data, on the same host.
group: recovery
useWhen: One member's data is lost or damaged, its host is up, and etcd has quorum.
impact: >-
  No outage, and no data is lost. With three members, no other member may fail until the run ends. A few writes can fail when a
  member of an external etcd stops. It takes about a minute on a small cluster.
description: >-
  Takes a backup from the other members, and takes the master out of the load balancers. Removes the member and moves its data
  aside. Adds it again as a learner and promotes it, or as a voter if other API servers use it too. Compares the keys.
prerequisites:
  - The host answers, and still has its manifest or unit of etcd.
  - All other members are healthy voters, and have quorum without this one.
instead:
  - if: the master was reinstalled, or you replace it with a new host
    run: master-replace
  - if: the host of an external etcd was reinstalled
    run: etcd-host-replace
  - if: the host is down, and will stay down for some time
    run: etcd-member-remove
  - if: etcd has no quorum, and one member still answers
    run: etcd-save-member
examples:
  - purpose: Replace a member that does not start.
    flags: "--host master2 --reason dead"
failures:
  - code: 4
    cause: The member works, or has data, which does not fit the reason.
    fix: If you still want to replace it, use `--reason bad-disk`.
  - code: 4
    cause: Another member is not healthy, so quorum is at risk.
    fix: Repair that member first.
  - code: 4
    cause: A member is still a learner, because an earlier replacement did not finish.
    fix: Find that run with `rollbook runs`, and resume it.
  - code: 4
    cause: The inventory and the member list have different addresses.
    fix: Compare them with `etcdctl member list`, and correct the inventory.
  - code: [5, 14]
    cause: The new member does not catch up.
    fix: Read its log on the host, then run the `rollbook resume` that the message prints.
  - code: 13
    cause: All steps are done, but the cluster or a repaired host does not work.
    fix: Run `rollbook health`, and fix what it names.
rollback: >-
  Until the promotion, `rollbook abandon RUN` removes the learner. The old data is never started again. It stays in a folder
  whose name ends with `.before-RUN`; delete it after a day.
seeAlso: Docs/Etcd.md

needs: [kubeadm]
recovery: true

inputs:
  host:
    type: host
    among: masters:workers:etcd
    formerly: member
    required: true
    summary: The host of the member.
  reason:
    type: choice
    choices: [dead, bad-disk, new-host]
    required: true
    summary: "`dead`: its etcd does not work. `bad-disk`: replace it even if it works. `new-host`: it has no data."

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
      # Not the conditions of hooks: they may need the member that this run repairs.
      - { uses: hook.before, with: { duties: [api, etcd] } }
      - { uses: loadBalancer.drain-backend, with: { others: 1, required: false } }

  - name: Stop it
    on: "${inputs.host}"
    steps:
      - uses: etcd.move-leader
      - { uses: etcd.park, with: { keepNodeReady: true } }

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
    gate: [controlplane.ready]

  # After the gate, because a hook may put the master back into a load balancer that Rollbook does not know.
  - name: Hooks
    on: "${inputs.host}"
    steps:
      - { uses: hook.after, with: { duties: [api, etcd] } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
