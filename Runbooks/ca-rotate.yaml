format: 1
runbook: ca-rotate
summary: "Start a CA rotation: add new CAs beside the old ones."
group: certificates
useWhen: A CA expires soon, or its key has leaked.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. Each control plane restarts twice. Old
  kubeconfigs keep working until `ca-rotate-finish`. It takes about 11 minutes on a small cluster.
description: >-
  Takes a backup, and creates new CAs. All nodes first trust them, and then use them, with new keys. Afterwards, restart your
  pods, hand out new kubeconfigs, and run `ca-rotate-finish`.
prerequisites:
  - The cluster works, and all clocks are right.
  - The masters have the keys of the CAs.
  - The inventory has every node.
instead:
  - if: only the certificates expire, and not the CAs
    run: certificates-renew
  - if: the CA of an external etcd must change
    run: etcd-ca-rotate
examples:
  - purpose: Start the rotation.
failures:
  - code: 4
    cause: The cluster is not healthy, or a node has not finished the previous phase.
    fix: Fix the cause that the message names, and start again.
  - code: [5, 14]
    cause: A component or a node did not come back.
    fix: Read its log on the host, then run the command that the message names.
rollback: "None, and none is needed: the old CAs still work. A new run continues where the last one stopped."
seeAlso: Docs/Certificates.md

needs: [kubeadm, ca-key]

inputs:
  force:
    type: boolean
    default: false
    summary: Continue although nodes are missing from the inventory. `kubectl logs` and `exec` will fail on them.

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
    compareHealth: true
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
    compareHealth: true
    steps:
      - { uses: ca.rotate, with: { phase: issue } }
    gate: [node.ready]
