# Upgrades the cluster, by at most one minor version: `--set version=1.32.13`. Masters come first, then workers. Whatever is
# already done on a node is skipped, so a half-upgraded cluster gets a shorter plan.
#
# There are two passes over the masters. A kubelet must never be newer than an API server it talks to, and through the VIP it
# may talk to any of them, so all API servers are upgraded first. A new minor version of the kubelet restarts every static pod
# of its node, including etcd, so the second pass takes each master out of the load balancers as well. In both passes, the
# master that leads etcd comes last, so that leadership moves only once.
#
# Source: kubernetes.io "Upgrading kubeadm clusters", "Version Skew Policy".
format: 1
runbook: rolling-upgrade
summary: Upgrade Kubernetes to a newer patch or the next minor version, node by node, while it keeps serving.
inputs:
  version:
    type: kubernetesVersion
    required: true
    summary: the version to upgrade every node to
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
  ignorePreflightErrors:
    type: strings
    default: []
    summary: "kubeadm's own checks that may fail; without CoreDNS: CoreDNSUnsupportedPlugins,CoreDNSMigration"
  acceptLoss:
    type: strings
    default: []
    summary: settings made by hand that may be lost, by the names that the refusal gives
  etcdPatch:
    type: imageTag
    default: ""
    summary: the patch release of etcd on the way to its next minor; by default the first that is enough and that the registry has
stages:
  - name: Ready
    on: controller
    require:
      - { uses: upgrade.ready, with: { version: "${inputs.version}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}", patchesEtcd: true } }
      - { uses: kubeadm.keeps-settings, with: { version: "${inputs.version}", acceptLoss: "${inputs.acceptLoss}" } }
      - controlplane.alike
      - etcd.healthy
      - { uses: preflight.ready, with: { checks: [certificates, disk, identity, packages, time] } }
      - ca.settled

  # The only way back if everything else fails.
  - name: Backup before any change
    purpose: preparation
    include: nightly-backup

  # Every node must be able to get the packages before the first one changes.
  - name: Package repository
    on: masters:workers
    steps:
      - { uses: package.repository, with: { version: "${inputs.version}" } }

  # These three have work only if kubeadm is about to bring the next minor of etcd.
  - name: The patch that etcd's next minor needs
    on: etcd
    takeOut: [api, etcd]
    steps:
      - { uses: etcd.patch, with: { kubernetes: "${inputs.version}", patch: "${inputs.etcdPatch}" } }

  - name: The members that etcd has stored
    on: etcd
    serial: 1
    steps:
      - { uses: etcd.repair-members, with: { kubernetes: "${inputs.version}" } }

  - name: The flags that kubeadm gives etcd
    on: controller
    steps:
      - { uses: etcd.record, with: { kubernetes: "${inputs.version}" } }

  - name: Control plane
    on: masters
    takeOut: [{ api: { required: true } }, etcd]
    steps:
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
    gate:
      - { uses: controlplane.ready, with: { version: "${inputs.version}" } }

  - name: Kubelets of the masters
    on: masters
    takeOut:
      - api: { required: true }
      - etcd
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
    steps:
      - { uses: kubelet.upgrade, with: { version: "${inputs.version}" } }
    gate:
      - { uses: node.ready, with: { version: "${inputs.version}" } }
      - { uses: controlplane.ready, with: { version: "${inputs.version}" } }

  # One first. If that goes well, a fifth of them at a time, and of each group (the label `group` in the inventory).
  - name: Workers
    on: workers
    serial: [1, 20%]
    per: group
    takeOut:
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
    before:
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
    steps:
      - { uses: kubelet.upgrade, with: { version: "${inputs.version}" } }
    gate:
      - { uses: node.ready, with: { version: "${inputs.version}" } }
