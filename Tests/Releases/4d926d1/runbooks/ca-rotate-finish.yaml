# The second half of a CA rotation, after ca-rotate. Its plan lists what still depends on the old authorities.
format: 1
runbook: ca-rotate-finish
summary: Drop the old certificate authorities, once people and workloads have followed.
inputs:
  force:
    type: boolean
    default: false
    summary: "true: go on although some have not followed; they may lose access"
stages:
  - name: Ready
    on: controller
    require:
      - { uses: ca.followed, with: { force: "${inputs.force}" } }
      - controlplane.ready
      - controlplane.alike
      - etcd.healthy

  # On all masters before any drops the old authority: through the VIP, a node may reach any of them.
  - name: API servers serve new certificates
    on: masters
    serial: 1
    steps:
      - { uses: ca.rotate, with: { phase: serve } }

  - name: Masters drop the old authorities
    on: masters
    takeOut: [api, etcd]
    steps:
      - { uses: ca.rotate, with: { phase: drop } }

  - name: Workers drop them
    on: workers
    serial: [1, 25%]
    steps:
      - { uses: ca.rotate, with: { phase: drop } }
    gate: [node.ready]

  - name: Publish the new ones alone
    on: masters
    steps:
      - uses: ca.publish

  - name: Delete the old keys
    on: masters:workers
    steps:
      - { uses: ca.rotate, with: { phase: clear } }

  - name: Backup with the new authorities
    include: nightly-backup
