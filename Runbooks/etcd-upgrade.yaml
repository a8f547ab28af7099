# Source: etcd's guides "Upgrade etcd from v3.5 to v3.6" and "from v3.6 to v3.7".
format: 1
runbook: etcd-upgrade
summary: Upgrade etcd alone, member by member, while it stays up.
group: upgrade
useWhen: You want a newer patch or the next minor version of etcd, also of an external etcd.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. A few writes can fail when a member of an
  external etcd stops. It takes 1 to 3 minutes for each member.
description: >-
  Takes a backup. Restarts one member after another with the new etcd, the leader last. If the next minor version needs a
  certain patch release, installs that first. Updates `kubeadm-config`, and ends with a backup.
prerequisites:
  - All etcd members are healthy.
  - The registry has the image. If etcd is a systemd unit, each etcd host has the new binaries in a folder.
instead:
  - if: you also upgrade Kubernetes, which includes stacked etcd
    run: rolling-upgrade
examples:
  - purpose: Upgrade static pods.
    flags: "--version 3.6.5"
  - purpose: Upgrade systemd units.
    flags: "--version 3.6.5 --binaries /opt/etcd-3.6.5"
failures:
  - code: 5
    cause: A member did not start with the new version, and was rolled back.
    fix: Read its log on the host, then run the command that the message names.
rollback: A member that does not start is rolled back automatically, except the last one that gets a new minor version.
seeAlso: Docs/Etcd.md

needs: [kubeadm, manage-etcd]

inputs:
  version:
    type: imageTag
    required: true
    summary: The version of etcd, such as 3.6.5, or the whole tag of its image.
  etcdPatch:
    shared: true
  programs:
    type: string
    default: ""
    flag: binaries
    summary: "If etcd is a systemd unit: the folder on each etcd host with the new etcd, etcdctl and etcdutl."
  pin:
    type: choice
    choices: [keep, set, remove]
    default: keep
    summary: What happens to etcd's image tag in `kubeadm-config`. `keep` updates a pinned tag, and does not add one.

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
