# Upgrades containerd: `--set version=2.1`. Each node is drained once, and goes through all releases on its way. One that does not
# run pods afterwards goes back to its old containerd, and the run stops there.
#
# Source: containerd's RELEASES.md, "Upgrade Path" and "Daemon Configuration".
format: 1
runbook: runtime-upgrade
summary: Upgrade containerd on drained nodes, with a test pod and a way back, while the cluster keeps serving.
inputs:
  version:
    type: string
    required: true
    summary: the version of containerd; a release, such as 2.1, stands for its newest patch
  skipReleases:
    type: boolean
    default: false
    summary: "true: skip releases that the repositories lack, although containerd does not support that"
  acceptLoss:
    type: strings
    default: []
    summary: settings and features that may be lost, by the names that the refusal gives
  timeout:
    type: duration
    default: 3m
    summary: how long a node's pods may take to run again
  between:
    type: window
    default: ""
    summary: "a daily window, such as 22:00-05:00, in the inventory's time zone"
  needs:
    type: duration
    default: 30m
    summary: the part of the window that must be left to start a node
  drainTimeout:
    type: duration
    default: 10m
    summary: how long the pods of one node may take to leave
  deleteLocalData:
    type: boolean
    default: false
    summary: "true: evict pods with emptyDir volumes too; the data in these volumes is lost"
  allowUnmanaged:
    type: boolean
    default: false
    summary: "true: delete pods that have no controller to recreate them"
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
