# A kubelet must never be newer than an API server it talks to. Where the masters' kubelets go through the VIP, all API servers
# are therefore upgraded in a pass of their own. A new minor version of the kubelet restarts every static pod of its node,
# including etcd, so the kubelets' pass takes each master out of the load balancers as well. In each pass, the master that leads
# etcd comes last, so that leadership moves only once. A master can be without API server and etcd for 50 s after its kubelet's
# upgrade, so the gates must open before the next one starts.
#
# Source: kubernetes.io "Upgrading kubeadm clusters", "Version Skew Policy".
format: 1
runbook: rolling-upgrade
summary: Upgrade Kubernetes node by node, while the cluster stays up.
group: upgrade
useWhen: You want a newer patch or minor version of Kubernetes.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. Nodes are drained, so their pods move. After
  the first master is upgraded, a rollback needs an outage and loses later writes. Each minor version takes about 4 minutes for
  each master, and a minute and a drain for each batch of workers.
description: >-
  For each minor version on the way, in a run of its own: checks compatibility, takes a backup, downloads, tests the new API
  server on the backup, and prepares etcd. Then upgrades the masters one by one, kube-proxy and CoreDNS with your edits, and the
  workers: one first, then a fifth at a time. Ends with a backup. Skips what is already done.
prerequisites:
  - All nodes, API servers and etcd members are healthy.
  - HAProxy has an admin socket.
  - The masters have kubectl and `admin.conf`.
instead:
  - if: you only want to know whether the upgrade will work
    run: upgrade-rehearsal
examples:
  - purpose: Read the plan.
    flags: "--version 1.34 --dry-run"
  - purpose: Upgrade to the newest patch of 1.34.
    flags: "--version 1.34 --drain-timeout 5m"
  - purpose: Upgrade only at night.
    flags: "--version 1.34.3 --between 22:00-05:00"
failures:
  - code: 4
    cause: A check has refused the upgrade.
    fix: Do what each finding says, then start again.
  - code: 5
    cause: kubeadm or the package manager failed on a node.
    fix: Read the output with `rollbook show`. Fix the cause, then run `rollbook resume RUN --retry STEP`.
  - code: 14
    cause: A PodDisruptionBudget blocks a drain.
    fix: Add replicas or relax the PodDisruptionBudget, then run `rollbook resume RUN`.
  - code: 14
    cause: The maintenance window has closed.
    fix: Run `rollbook resume --runbook rolling-upgrade` in the next window.
rollback: >-
  `rollbook abandon RUN` rolls back kubelets, drains and package repositories. To roll back a control plane, use
  `upgrade-rollback`.
seeAlso: Docs/Upgrade.md

needs: [kubeadm, manage-versions, packages-or-binaries]

inputs:
  version:
    type: kubernetesVersion
    required: true
    laterHops: then
    summary: The version of Kubernetes. A minor version, such as 1.34, means its newest patch.
  then:
    shared: true
  between:
    shared: true
  needs:
    shared: true
    summary: Start the next minor version or node only if this much of the window is left.
  ignore:
    shared: true
  rehearse:
    type: boolean
    default: true
    summary: Do not test the new API server on the backup first.
  drainTimeout:
    shared: true
  deleteLocalData:
    shared: true
  allowUnmanaged:
    shared: true
  ignorePreflightErrors:
    shared: true
    summary: kubeadm's preflight checks that may fail.
  acceptLoss:
    shared: true
  etcdPatch:
    shared: true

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
      - { uses: upgrade.compatible, with: { version: "${inputs.version}", then: "${inputs.then}", etcdPatch: "${inputs.etcdPatch}", ignore: "${inputs.ignore}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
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
      - { uses: upgrade.fetch, with: { version: "${inputs.version}", then: "${inputs.then}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }

  # The new binaries are on the hosts now, so the gate asks them, also without a rehearsal. Unlike the plan's rules, they are never out of date.
  - name: Rehearsal
    on: controller
    purpose: preparation
    deferred: true
    require:
      - { uses: upgrade.compatible, with: { version: "${inputs.version}", then: "${inputs.then}", etcdPatch: "${inputs.etcdPatch}", ignore: "${inputs.ignore}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
    steps:
      - { uses: upgrade.rehearse, with: { version: "${inputs.version}", enabled: "${inputs.rehearse}" } }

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
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}", pass: own, ignorePreflightErrors: "${inputs.ignorePreflightErrors}", acceptLoss: "${inputs.acceptLoss}" } }
    gate:
      - { uses: controlplane.ready, with: { version: "${inputs.version}", onlyAfter: kubeadm.upgrade } }

  # The last master's kubeadm.upgrade upgrades them. A broken kube-proxy shows only when a drain moves pods.
  - name: kube-proxy and CoreDNS before the kubelets
    on: controller
    steps:
      - { uses: kubeadm.add-ons, with: { version: "${inputs.version}", then: "${inputs.then}", pass: own } }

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
      - { uses: kubeadm.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}", pass: shared, ignorePreflightErrors: "${inputs.ignorePreflightErrors}", acceptLoss: "${inputs.acceptLoss}" } }
      - { uses: kubelet.upgrade, with: { version: "${inputs.version}", then: "${inputs.then}" } }
    gate:
      - { uses: node.ready, with: { version: "${inputs.version}", then: "${inputs.then}" } }
      - { uses: controlplane.ready, with: { version: "${inputs.version}" } }

  # If kubeadm ran together with the kubelets, they are verified here, before the first worker is drained.
  - name: kube-proxy and CoreDNS
    on: controller
    steps:
      - { uses: kubeadm.add-ons, with: { version: "${inputs.version}", then: "${inputs.then}", pass: shared } }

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
