# Puts the whole cluster back to where it was before a run of rolling-upgrade: `--set confirm=CLUSTER`. An older
# control plane cannot read what a newer one has written, so this is etcd-restore with the old programs: it is an outage, and
# everything written since the backup is lost.
# Until the API servers are started again, `rollbook abandon RUN` puts everything back as it was.
format: 1
runbook: upgrade-rollback
summary: Go back to before an upgrade, with its backup; everything written since is lost.
inputs:
  backup:
    type: backupId
    default: before-upgrade
    summary: the backup that the upgrade made first, which has the id of its run; by default that of the last upgrade
  confirm:
    type: string
    default: "no"
    summary: the cluster's id, to confirm that you want this
  identity:
    type: file
    default: ""
    summary: the age identity file on the controller, for an encrypted backup
  poweredOff:
    type: string
    default: ""
    leavesOut: poweredOff
    summary: "hosts that are certainly powered off, and are left out; separated by commas"
# The stages without a comment are those of etcd-restore, which gives their reasons.
stages:
  - name: Prove the backup
    on: controller
    steps:
      - uses: restore.open
        with:
          backup: "${inputs.backup}"
          confirm: "${inputs.confirm}"
          identity: "${inputs.identity}"
          poweredOff: "${inputs.poweredOff}"
          runbook: upgrade-rollback

  - name: Prepare the new data
    on: etcd
    parallel: true
    steps:
      - uses: etcd.prepare-data
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}" }

  - name: Keys that the backup needs
    on: masters
    parallel: true
    steps:
      - uses: encryption.restore-keys
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rollback: true }

  # So that this run can be abandoned.
  - name: What the masters have now
    on: masters
    steps:
      - { uses: upgrade.remember, with: { rollingBack: "${inputs.backup}" } }

  # Before the control plane stops: that takes a kubelet that works, and downloads must not prolong the outage.
  - name: Old packages and kubelets on the masters
    on: masters
    serial: 1
    steps:
      - { uses: node.revert, with: { backup: "${inputs.backup}" } }

  - name: Block all clients
    on: loadBalancers
    parallel: true
    steps:
      - uses: loadBalancer.close

  - name: Stop the control plane
    on: masters
    parallel: true
    steps:
      - uses: controlplane.park

  - name: Stop etcd
    on: etcd
    parallel: true
    steps:
      - uses: etcd.park
    gate:
      - { uses: etcd.stopped, with: { poweredOff: "${inputs.poweredOff}" } }

  - name: Old manifests
    on: masters
    parallel: true
    steps:
      - { uses: controlplane.revert, with: { backup: "${inputs.backup}" } }

  - name: Swap in the new data
    on: etcd
    parallel: true
    steps:
      - uses: etcd.set-aside
      - uses: etcd.restore-data

  - name: Start etcd
    on: etcd
    parallel: true
    steps:
      - uses: etcd.start

  - name: Compare with the backup
    on: controller
    steps:
      - { uses: restore.make-writable, with: { backup: "${inputs.backup}", identity: "${inputs.identity}", savedQuota: true } }
      - uses: restore.verify

  - name: Start the API servers
    on: masters
    serial: [1, 100%]
    steps:
      - uses: controlplane.start
      - { uses: loadBalancer.enable-backend, with: { required: false } }

  - name: Let all clients through
    on: loadBalancers
    parallel: true
    steps:
      - uses: loadBalancer.open

  # Last, so that the API is back soon, however many there are.
  - name: Old packages and kubelets on the workers
    on: workers
    serial: [1, 25%]
    onFailure: continue
    steps:
      - { uses: upgrade.remember, with: { rollingBack: "${inputs.backup}" } }
      - { uses: node.revert, with: { backup: "${inputs.backup}" } }

  - name: Restart the kubelets
    on: masters:workers
    serial: [1, 25%]
    onFailure: continue
    steps:
      - { uses: service.ensure, with: { name: kubelet, restart: true } }

  - name: Changes since the backup
    on: masters
    serial: 1
    onFailure: continue
    steps:
      - { uses: restore.catch-up, with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rollback: true } }

  - name: The old control plane works
    on: masters
    gate: [controlplane.ready]

  # Otherwise `latest` would be a backup of the newer version, which this control plane cannot read.
  - name: Backup of the old version
    deferred: true
    include: nightly-backup
