# Upgrades the cluster: `--set version=1.34.3`, or `1.34` for its newest patch. A plan is for one minor; the runs for later ones
# follow by themselves. Masters come first, then workers. Whatever is already done on a node is skipped, so a half-upgraded cluster
# gets a shorter plan.
#
# A kubelet must never be newer than an API server it talks to. Where the masters' kubelets go through the VIP, all API servers
# are therefore upgraded in a pass of their own. A new minor version of the kubelet restarts every static pod of its node,
# including etcd, so the kubelets' pass takes each master out of the load balancers as well. In each pass, the master that leads
# etcd comes last, so that leadership moves only once.
#
# Source: kubernetes.io "Upgrading kubeadm clusters", "Version Skew Policy".
format: 1
runbook: rolling-upgrade
summary: Upgrade Kubernetes to a newer patch or minor version, node by node, while it keeps serving.
inputs:
  version:
    type: kubernetesVersion
    required: true
    laterHops: then
    summary: the version to upgrade every node to; a minor, such as 1.34, stands for its newest patch
  then:
    type: strings
    default: []
    summary: the versions to go on to afterwards, if you choose the patches on the way yourself
  between:
    type: window
    default: ""
    summary: "a daily window, such as 22:00-05:00, in the inventory's time zone"
  needs:
    type: duration
    default: 30m
    summary: the part of the window that must be left to start a hop or a node
  ignore:
    type: strings
    default: []
    summary: findings of upgrade.compatible that do not stop the upgrade, by the names in their brackets
  rehearse:
    type: boolean
    default: true
    summary: "false: the new API server is not tried on the backup first"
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
  # First, so that the backup is made in the window too.
  - name: The window
    on: masters
    when: "${inputs.between}"
    purpose: preparation
    steps:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }

  - name: Ready
    on: controller
    require:
      - { uses: upgrade.ready, with: { version: "${inputs.version}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}", patchesEtcd: true } }
      - { uses: upgrade.compatible, with: { version: "${inputs.version}", then: "${inputs.then}", ignore: "${inputs.ignore}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
      - { uses: kubeadm.keeps-settings, with: { version: "${inputs.version}", acceptLoss: "${inputs.acceptLoss}" } }
      - controlplane.alike
      - etcd.healthy
      - { uses: preflight.ready, with: { checks: [certificates, disk, identity, packages, time] } }
      - ca.settled

  # The only way back if everything else fails.
  - name: Backup before any change
    purpose: preparation
    include: nightly-backup

  # With the backup, what the nodes have now is what upgrade-rollback goes back to.
  - name: Download, and keep what the nodes have
    on: masters:workers
    purpose: preparation
    steps:
      - uses: upgrade.remember
      - { uses: upgrade.fetch, with: { version: "${inputs.version}", then: "${inputs.then}" } }

  # The new programs are on the hosts now, so they can judge the flags themselves.
  - name: Rehearsal
    on: controller
    when: "${inputs.rehearse}"
    purpose: preparation
    deferred: true
    require:
      - { uses: upgrade.compatible, with: { version: "${inputs.version}", then: "${inputs.then}", ignore: "${inputs.ignore}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
    steps:
      - { uses: upgrade.rehearse, with: { version: "${inputs.version}" } }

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
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}", pass: own, ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
    gate:
      - { uses: controlplane.ready, with: { version: "${inputs.version}", onlyAfter: kubeadm.upgrade } }

  # Before the last hop, a kubelet is upgraded only if the next one would leave it too far behind.
  - name: Kubelets of the masters
    on: masters
    takeOut:
      - api: { required: true }
      - etcd
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}", pass: shared, ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
      - { uses: kubelet.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}" } }
    gate:
      - { uses: node.ready, with: { version: "${inputs.version}", then: "${inputs.then}" } }
      - { uses: controlplane.ready, with: { version: "${inputs.version}" } }

  # Only before the last hop. It writes files, and restarts nothing, so it needs no drain.
  - name: kubeadm on the workers
    on: workers
    serial: [1, 100%]
    steps:
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}", pass: own, ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }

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
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}", pass: shared, ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
    steps:
      - { uses: kubelet.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}" } }
    gate:
      - { uses: node.ready, with: { version: "${inputs.version}", then: "${inputs.then}" } }

  # So that `latest` is of the version that the cluster has now.
  - name: Backup of the new version
    purpose: preparation
    deferred: true
    include: nightly-backup
