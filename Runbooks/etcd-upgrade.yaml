# Upgrades etcd alone, to a later patch or to the next minor: `--set version=3.6.5`. One member at a time, the leader last.
# A member that does not come up goes back to what it had. rolling-upgrade needs no run of this before it.
#
# Source: etcd's guides "Upgrade etcd from v3.5 to v3.6" and "from v3.6 to v3.7".
format: 1
runbook: etcd-upgrade
summary: Upgrade etcd to a newer patch or the next minor version, member by member, while it keeps serving.
inputs:
  version:
    type: imageTag
    required: true
    summary: "the version of etcd, such as 3.6.5, or the whole tag of its image"
  etcdPatch:
    type: imageTag
    default: ""
    summary: the patch release on the way to the next minor; by default the first that is enough and that the registry has
  programs:
    type: string
    default: ""
    summary: "where etcd is a systemd unit: a folder on every etcd host with the new etcd, etcdctl and etcdutl"
  pin:
    type: choice
    choices: [keep, set, remove]
    default: keep
    summary: "etcd's tag in kubeadm-config. keep: one that is pinned becomes the new one, and none is made"
stages:
  - name: Ready
    on: controller
    require: [etcd.healthy, ca.settled]

  # The only way back once all members have the next minor.
  - name: Backup before any change
    purpose: preparation
    include: nightly-backup

  - name: The patch that the next minor needs
    on: etcd
    takeOut: [api, etcd]
    steps:
      - { uses: etcd.patch, with: { etcd: "${inputs.version}", patch: "${inputs.etcdPatch}" } }

  - name: The members that etcd has stored
    on: etcd
    serial: 1
    steps:
      - { uses: etcd.repair-members, with: { etcd: "${inputs.version}" } }

  - name: Members
    on: etcd
    takeOut: [api, etcd]
    steps:
      - { uses: etcd.upgrade, with: { version: "${inputs.version}", programs: "${inputs.programs}" } }

  # Last, so that no new master is given an etcd that was never seen to work.
  - name: Tell kubeadm
    on: controller
    steps:
      - { uses: etcd.record, with: { etcd: "${inputs.version}", pin: "${inputs.pin}" } }

  # So that `latest` is of the version that etcd has now.
  - name: Backup of the new version
    purpose: preparation
    deferred: true
    include: nightly-backup
