# Upgrades the cluster to a version, at most one minor ahead: `--set version=1.32.13`. Masters first, then workers, and on each
# node only what is not done yet, so that the plan for a half-upgraded cluster is a shorter plan.
#
# Masters are gone through twice. A kubelet must never be newer than an API server it may reach, and it reaches any of them
# through the VIP; so all API servers come first. And a new minor of the kubelet starts every static pod of its node anew, etcd
# among them: the second pass takes a master out of the load balancers just as the first does.
#
# Source: kubernetes.io "Upgrading kubeadm clusters", "Version Skew Policy".
format: 1
runbook: rolling-upgrade
summary: Upgrade Kubernetes by one minor or by patches, one node at a time, while clients go on.
inputs:
  version:
    type: kubernetesVersion
    required: true
    summary: the version that every node has afterwards
  drainTimeout:
    type: duration
    default: 10m
    summary: how long the pods of a node have to go elsewhere
  deleteLocalData:
    type: boolean
    default: false
    summary: "true: pods with emptyDir volumes are evicted, and what is in those is lost"
  allowUnmanaged:
    type: boolean
    default: false
    summary: "true: pods that nothing will start again are deleted"
  ignorePreflightErrors:
    type: strings
    default: []
    summary: "checks of kubeadm's own that may fail; without CoreDNS: CoreDNSUnsupportedPlugins,CoreDNSMigration"
stages:
  - name: Ready
    on: controller
    require:
      - { uses: upgrade.ready, with: { version: "${inputs.version}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}" } }
      - etcd.healthy
      - { uses: preflight.ready, with: { checks: [certificates, disk, identity, packages, time] } }

  # The only way back, should everything fail.
  - name: Backup before any change
    purpose: preparation
    include: nightly-backup

  - name: Watch what clients notice
    purpose: preparation
    on: masters[0]
    steps:
      - uses: availability.measure

  # Every node must be able to get the packages before the first one changes.
  - name: Package repository
    on: masters:workers
    steps:
      - { uses: package.repository, with: { version: "${inputs.version}" } }

  # A run that was given up, or whose journal is lost, may have left a master out of the load balancers. Two must never be.
  - name: Masters that an earlier run left drained
    on: masters
    serial: 1
    steps:
      - { uses: loadBalancer.enable-backend, with: { leftBehind: true } }

  - name: Control plane
    on: masters
    serial: 1
    steps:
      - uses: loadBalancer.drain-backend
      - { uses: etcd.move-leader, with: { atItsTurn: true } }
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
      - uses: loadBalancer.enable-backend
    gate:
      - { uses: controlplane.ready, with: { version: "${inputs.version}" } }
      - etcd.healthy

  - name: Kubelets of the masters
    on: masters
    serial: 1
    steps:
      - uses: loadBalancer.drain-backend
      - { uses: etcd.move-leader, with: { atItsTurn: true } }
      - uses: node.cordon
      - { uses: node.drain, with: { timeout: "${inputs.drainTimeout}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}" } }
      - { uses: kubelet.upgrade, with: { version: "${inputs.version}" } }
      - uses: node.uncordon
      - uses: loadBalancer.enable-backend
    gate:
      - { uses: node.ready, with: { version: "${inputs.version}" } }
      - { uses: controlplane.ready, with: { version: "${inputs.version}" } }
      - etcd.healthy

  # One first; if that went well, a fifth of them at a time.
  - name: Workers
    on: workers
    serial: [1, 20%]
    steps:
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
      - uses: node.cordon
      - { uses: node.drain, with: { timeout: "${inputs.drainTimeout}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}" } }
      - { uses: kubelet.upgrade, with: { version: "${inputs.version}" } }
      - uses: node.uncordon
    gate:
      - { uses: node.ready, with: { version: "${inputs.version}" } }
      - kubernetes.workloads

  - name: What clients noticed
    purpose: preparation
    on: masters[0]
    steps:
      - uses: availability.report
