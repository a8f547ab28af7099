format: 1
runbook: upgrade-rehearsal
summary: Test an upgrade in advance, without upgrading any node.
hops: first
group: upgrade
useWhen: Some days before an upgrade.
impact: >-
  Clients notice nothing. The downloaded packages and images stay on the nodes. It takes 1 to 2 minutes, plus the downloads.
description: >-
  Downloads the upgrade, takes a backup, tests your flags with the new binaries, and starts the new API server on the backup.
  Afterwards, the plan of `rolling-upgrade` also uses the new binaries.
prerequisites:
  - This machine can verify a backup at level 4, which needs `bubblewrap`.
examples:
  - purpose: Test the upgrade to 1.34.
    flags: "--version 1.34"
failures:
  - code: 4
    cause: The upgrade would be refused.
    fix: List all findings with `rollbook plan rolling-upgrade --version VERSION`.
rollback: Not needed.
seeAlso: Docs/Upgrade.md

needs: [kubeadm, manage-versions, packages-or-binaries]

inputs:
  version:
    type: kubernetesVersion
    required: true
    laterHops: then
    summary: The version of Kubernetes. Only the first minor version on the way is tested.
  then:
    shared: true
  ignore:
    shared: true
  etcdPatch:
    shared: true
  ignorePreflightErrors:
    shared: true

stages:
  - name: Download
    on: masters:workers
    steps:
      - { uses: upgrade.fetch, with: { version: "${inputs.version}", then: "${inputs.then}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}", required: true } }

  - name: Backup
    purpose: preparation
    include: nightly-backup

  - name: Rehearsal
    on: controller
    deferred: true
    require:
      - { uses: upgrade.compatible, with: { version: "${inputs.version}", then: "${inputs.then}", etcdPatch: "${inputs.etcdPatch}", ignore: "${inputs.ignore}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
    steps:
      - { uses: upgrade.rehearse, with: { version: "${inputs.version}", required: true } }
