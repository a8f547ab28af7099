# Source: containerd's RELEASES.md, "Upgrade Path" and "Daemon Configuration".
format: 1
runbook: runtime-upgrade
summary: Upgrade containerd node by node, with automatic rollback.
group: upgrade
useWhen: You want a newer containerd, or the next version of Kubernetes needs one.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. Each node is drained once, so its pods move. It
  takes about 2 minutes for each node, plus its drain.
description: >-
  Drains a node, installs each release on the way, and starts a test pod. Workers come first, then masters. If a node cannot run
  pods afterwards, it gets its old containerd back, and the run stops.
prerequisites:
  - containerd comes from apt or dnf, and a repository has the new version.
  - The control plane and all etcd members are healthy.
  - HAProxy has an admin socket.
instead:
  - if: you only want security patches
    run: host-maintenance
examples:
  - purpose: Upgrade to the newest patch of containerd 2.3.
    flags: "--version 2.3"
failures:
  - code: 4
    cause: The repositories lack a release on the way.
    fix: Add a repository that has it, or add `--skip-releases`.
  - code: 4
    cause: A setting in `config.toml` would be lost. No node was changed.
    fix: Change the file and run `rollbook resume RUN`, or start again with `--accept-loss`.
  - code: 5
    cause: A node was rolled back, and is still drained.
    fix: Fix the cause and run `rollbook resume RUN --retry STEP`, or run `rollbook abandon RUN`.
  - code: 5
    cause: The rollback failed, and the node runs no pods.
    fix: Read `journalctl -u containerd` there, repair containerd, and start the kubelet. Then run `rollbook resume RUN --retry STEP`.
  - code: 14
    cause: A PodDisruptionBudget blocks a drain.
    fix: Add replicas or relax the PodDisruptionBudget, then run `rollbook resume RUN`.
rollback: A node is rolled back automatically if the new containerd fails. There is no later rollback.
seeAlso: Docs/Runtime.md

needs: [kubeadm, manage-runtime, containerd-package]

inputs:
  version:
    type: string
    required: true
    summary: The version of containerd. A release, such as 2.3, means its newest patch.
  skipReleases:
    type: boolean
    default: false
    summary: Skip releases that the repositories lack. containerd does not support that.
  acceptLoss:
    shared: true
  timeout:
    type: duration
    default: 3m
    summary: How long a node's pods may take to run again.
  between:
    shared: true
  needs:
    shared: true
  drainTimeout:
    shared: true
  deleteLocalData:
    shared: true
  allowUnmanaged:
    shared: true

stages:
  # On all nodes before the first one changes, so that no finding comes halfway.
  - name: Download and compare
    on: masters:workers
    purpose: preparation
    require:
      - { uses: preflight.ready, with: { checks: [disk, packages, runtime], on: "masters:workers" } }
    steps:
      - { uses: runtime.prepare, with: { version: "${inputs.version}", skipReleases: "${inputs.skipReleases}", acceptLoss: "${inputs.acceptLoss}" } }

  # Before the masters, so that the first node to try it is one that the cluster can spare.
  - name: Workers
    on: workers:!etcd:!loadBalancers
    serial: [1, 20%]
    per: group
    takeOut:
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - { uses: runtime.upgrade, with: { version: "${inputs.version}", timeout: "${inputs.timeout}" } }

  # One at a time, because of what else they are.
  - name: Workers with etcd or a load balancer
    on: etcd:loadBalancers:&workers
    require: [etcd.healthy]
    takeOut:
      - etcd
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
      - vip
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - { uses: runtime.upgrade, with: { version: "${inputs.version}", timeout: "${inputs.timeout}" } }

  - name: Masters
    on: masters
    require: [controlplane.ready, controlplane.alike, etcd.healthy]
    takeOut:
      - api: { required: true, timeout: "${inputs.timeout}" }
      - etcd
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
      - vip
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - { uses: runtime.upgrade, with: { version: "${inputs.version}", timeout: "${inputs.timeout}" } }
