format: 1
runbook: ca-rotate-finish
summary: "Finish a CA rotation: remove the old CAs."
group: certificates
useWhen: After `ca-rotate`, when all pods and kubeconfigs trust the new CA.
impact: >-
  OLD KUBECONFIGS STOP WORKING. The API stays up. Clients reconnect their watches when an API server restarts. It takes about 6
  minutes on a small cluster.
description: >-
  Switches the API servers' certificates, removes the old CAs, deletes their keys, and takes a backup. The plan lists what still
  depends on the old CAs.
prerequisites:
  - "`ca-rotate` has finished."
  - All pods were restarted since, and all users have new kubeconfigs.
examples:
  - purpose: List what still uses the old CAs.
    flags: "--dry-run"
  - purpose: Finish the rotation.
failures:
  - code: 4
    cause: Pods or kubeconfigs still depend on the old CAs.
    fix: Restart or replace them, or add `--force`.
  - code: [5, 14]
    cause: A component or a node did not come back.
    fix: Read its log on the host, then run the command that the message names.
rollback: None. A new run continues where the last one stopped.
seeAlso: Docs/Certificates.md

needs: [kubeadm]

inputs:
  force:
    type: boolean
    default: false
    summary: Continue although some clients still use the old CAs. They may lose access.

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
    compareHealth: true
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
    compareHealth: true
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
