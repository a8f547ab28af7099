# The first half of a CA rotation. Afterwards old and new authorities both work, for as long as people and workloads need to follow.
# ca-rotate-finish is the second half.
format: 1
runbook: ca-rotate
summary: Bring in new certificate authorities beside the old ones; clients notice nothing.
inputs:
  force:
    type: boolean
    default: false
    summary: "true: go on although nodes are not in the inventory; logs and exec will fail there"
stages:
  - name: Ready
    on: controller
    require:
      - { uses: preflight.ready, with: { checks: [time] } }
      - controlplane.ready
      - controlplane.alike
      - etcd.healthy
      - { uses: ca.reaches-nodes, with: { force: "${inputs.force}" } }

  - name: Backup before any change
    purpose: preparation
    include: nightly-backup

  - name: New authorities
    on: masters
    serial: 1
    steps:
      - { uses: ca.rotate, with: { phase: create } }

  - name: Masters accept them
    on: masters
    takeOut: [api, etcd]
    steps:
      - { uses: ca.rotate, with: { phase: accept } }

  - name: Workers accept them
    on: workers
    serial: [1, 25%]
    steps:
      - { uses: ca.rotate, with: { phase: accept } }
    gate: [node.ready]

  - name: Masters use them
    on: masters
    takeOut: [api]
    steps:
      - { uses: ca.rotate, with: { phase: issue } }
      - uses: ca.publish
    gate: [etcd.healthy]

  - name: Workers use them
    on: workers
    serial: [1, 25%]
    steps:
      - { uses: ca.rotate, with: { phase: issue } }
    gate: [node.ready]
